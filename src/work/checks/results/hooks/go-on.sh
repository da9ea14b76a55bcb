#!/bin/sh
# go-on.sh STATUS[,STATUS] COMMAND...: lets the check go on when a runner ends with a status for failed tests.
# ez then fails the check unless the runner has named those tests, and all of them are excused.
of_failed_tests=$1
shift
"$@"
status=$?
case ",$of_failed_tests," in
  *",$status,"*) ;;
  *) exit "$status" ;;
esac
echo '["went on"]' >> /ez/tests/report || exit "$status"
echo '[ez] the check goes on after these failures'
