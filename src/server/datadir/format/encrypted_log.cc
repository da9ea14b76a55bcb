#include "datadir/format/encrypted_log.h"

#include <optional>
#include <utility>

#include "security/crypto/sealed_stream.h"

namespace ez::datadir {
namespace {

using security::Keyring;

class SealingSnapshotWriter final : public log::SnapshotWriter {
 public:
  SealingSnapshotWriter(std::unique_ptr<log::SnapshotWriter> inner, const Keyring& keys, std::string context)
      : inner_(std::move(inner)), sealer_(keys, std::move(context)) {}
  Status write(std::string_view bytes) override { return inner_->write(sealer_.add(bytes)); }
  Status commit() override {
    EZ_TRY(inner_->write(sealer_.finish()));
    return inner_->commit();
  }

 private:
  const std::unique_ptr<log::SnapshotWriter> inner_;
  security::StreamSealer sealer_;
};

class OpeningSnapshotReader final : public log::SnapshotReader {
 public:
  explicit OpeningSnapshotReader(std::unique_ptr<log::SnapshotReader> inner) : inner_(std::move(inner)) {}

  // Its first bytes tell whether it is sealed.
  Status begin(const Keyring* keys, const std::string& context) {
    while (first_.size() < Keyring::kOverheadBytes) {
      EZ_ASSIGN(const std::string more, inner_->read(Keyring::kOverheadBytes));
      if (more.empty()) break;
      first_ += more;
    }
    if (!Keyring::version_of(first_)) return {};
    if (keys == nullptr) return security::keys_missing(context);
    opener_.emplace(*keys, context, [this](std::size_t limit) { return stored(limit); });
    return {};
  }

  LogIndex index() const override { return inner_->index(); }
  Epoch epoch() const override { return inner_->epoch(); }
  Result<std::string> read(std::size_t limit) override {
    if (!opener_) return stored(limit);
    auto bytes = opener_->read(limit);
    if (!bytes.ok()) return bytes.error().in("the snapshot at record " + std::to_string(index().value));
    return bytes;
  }

 private:
  Result<std::string> stored(std::size_t limit) {
    if (first_.empty()) return inner_->read(limit);
    std::string bytes = first_.substr(0, limit);
    first_.erase(0, bytes.size());
    return bytes;
  }

  const std::unique_ptr<log::SnapshotReader> inner_;
  std::string first_;
  std::optional<security::StreamOpener> opener_;
};

class EncryptedLog final : public log::Log, private log::LogListener {
 public:
  using Reader = Result<std::unique_ptr<log::SnapshotReader>>;

  EncryptedLog(std::unique_ptr<log::Log> inner, const Keyring* keys, std::string name)
      : keys_(keys), name_(std::move(name)), inner_(std::move(inner)) {}

  Reader newest_snapshot() override { return opening(inner_->newest_snapshot()); }
  Reader oldest_snapshot() override { return opening(inner_->oldest_snapshot()); }

  Status start(LogIndex applied, log::LogListener& listener) override {
    listener_ = &listener;
    return inner_->start(applied, *this);
  }

  Status append(Epoch epoch, log::Ticket ticket, std::string bytes) override {
    if (unreadable_) return Error(Code::ShuttingDown, "a record of the " + name_ + " does not open");
    return inner_->append(epoch, ticket, keys_ != nullptr ? keys_->seal(bytes, name_) : std::move(bytes));
  }

  Result<std::unique_ptr<log::SnapshotWriter>> begin_snapshot(LogIndex index, Epoch epoch) override {
    EZ_ASSIGN(auto writer, inner_->begin_snapshot(index, epoch));
    if (keys_ != nullptr)
      writer = std::make_unique<SealingSnapshotWriter>(std::move(writer), *keys_, snapshot_context(index));
    return writer;
  }

  Result<std::string> read(LogIndex index) const override {
    EZ_ASSIGN(std::string bytes, inner_->read(index));
    if (!Keyring::version_of(bytes)) return bytes;
    return unseal(index, bytes);
  }

  void poll(std::chrono::microseconds wait) override { inner_->poll(wait); }
  void wake() override { inner_->wake(); }
  Status seal(Epoch epoch) override { return inner_->seal(epoch); }
  Status trim(LogIndex index) override { return inner_->trim(index); }
  LogIndex first_index() const override { return inner_->first_index(); }
  LogIndex last_index() const override { return inner_->last_index(); }
  std::uint64_t bytes_since_snapshot() const override { return inner_->bytes_since_snapshot(); }

 private:
  void committed(const log::Record& record) override {
    if (unreadable_) return;
    if (!Keyring::version_of(record.bytes)) return listener_->committed(record);
    const Result<std::string> plain = unseal(record.index, record.bytes);
    if (plain.ok()) return listener_->committed({record.index, record.epoch, *plain, record.ticket});
    unreadable_ = true;
    listener_->failed(plain.error());
  }
  void append_ended(log::Ticket ticket, log::AppendOutcome outcome) override {
    if (!unreadable_) listener_->append_ended(ticket, outcome);
  }
  void leadership(Epoch epoch, bool leading) override {
    if (!unreadable_) listener_->leadership(epoch, leading);
  }
  void failed(const Error& error) override {
    if (!unreadable_) listener_->failed(error);
  }

  Result<std::string> unseal(LogIndex index, std::string_view bytes) const {
    const auto which = [&] { return "record " + std::to_string(index.value) + " of the " + name_; };
    if (keys_ == nullptr) return security::keys_missing(which());
    auto plain = keys_->unseal(bytes, name_);
    if (!plain.ok()) return plain.error().in(which());
    return plain;
  }

  std::string snapshot_context(LogIndex index) const {
    return name_ + "/snapshot/" + std::to_string(index.value);
  }

  Reader opening(Reader stored) const {
    if (!stored.ok() || *stored == nullptr) return stored;
    auto reader = std::make_unique<OpeningSnapshotReader>(std::move(*stored));
    EZ_TRY(reader->begin(keys_, snapshot_context(reader->index())));
    return std::unique_ptr<log::SnapshotReader>(std::move(reader));
  }

  const Keyring* const keys_;
  const std::string name_;
  log::LogListener* listener_ = nullptr;
  bool unreadable_ = false;
  const std::unique_ptr<log::Log> inner_;
};

}  // namespace

std::unique_ptr<log::Log> encrypted_log(std::unique_ptr<log::Log> inner, const Keyring* keys,
                                        std::string name) {
  return std::make_unique<EncryptedLog>(std::move(inner), keys, std::move(name));
}

}  // namespace ez::datadir
