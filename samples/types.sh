#!/usr/bin/env bash
# Each data type, the history and undo on the command line. It writes to a new folder, and leaves your own data alone.
set -euo pipefail
export HHS_DATA=$(mktemp -d)

# A map
hhs create map todos
hhs set todos milk Text "oat milk"
hhs set todos bread '{"Text": "bread", "Done": false}' --json-value
hhs show todos   # prints: oat milk, bread

# A counter in an item
hhs create map products
hhs set products pen/ '{"Name": "Pen", "Stock": 10}' --json-value
hhs inc products pen Stock -1
hhs export products   # prints: pen,Pen,9

# A text
hhs create text notes
hhs insert notes -1 "Hello world"   # -1 is the end
hhs delete notes 0 6
hhs show notes                      # prints: world

# A record with a schema and a nested counter
hhs create record page --value title=Home --field title=string --field visits=counter --required title
hhs set page title Start
VISITS=$(hhs add page visits=counter | awk '{ print $NF }')   # the nested counter's id
hhs inc page 5 --child "$VISITS"
hhs show page   # prints: Start

# A set
hhs create set groceries --element milk
hhs add groceries bread
hhs remove groceries milk
hhs show groceries   # prints: bread

# A list
hhs create list steps
hhs insert steps -1 mix   # -1 is the end
hhs insert steps -1 weigh
hhs move steps 1 0
hhs show steps            # prints: 0      weigh

# A counter
hhs create counter visits --initial 100
hhs inc visits -3
hhs show visits   # prints: 97

# A register
hhs create register title --initial Draft
hhs set title "Minutes of May"
hhs show title   # prints: Minutes of May
hhs clear title

# A log
hhs create log events
hhs add events "door opened"
hhs show events   # prints: door opened

# History
conf=$(mktemp)
echo 'hhs.name = Ann' > "$conf"
hhs create text diary
hhs insert diary 0 "Buy milk" --config "$conf"
hhs history diary   # prints: Ann

# Undo
hhs create text draft
hhs insert draft 0 Hello
entry=$(hhs history draft | awk 'NR == 2 { print $NF }')   # the latest change
hhs insert draft 5 " world"
hhs undo draft "$entry"        # prints: took back, Hello
hhs undo draft --to "$entry"   # prints: went back, world
hhs show draft               # prints: Hello
