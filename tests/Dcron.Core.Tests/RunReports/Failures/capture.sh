#!/bin/bash
# Captures the fixtures in this directory: stdout and stderr of real programs that fail. Each "capture NAME COMMAND" writes NAME.txt.
# Run it as root in its own mount namespace, which keeps the scratch /srv and the full disk private:
#   unshare --mount ./capture.sh [python|java|node|dotnet|make|tar|rsync|shell|curl|psql]...
# Captured on Debian 12 with Python 3.11, OpenJDK 17, Node.js 20, .NET 10 and PostgreSQL 15. Servers listen on loopback only.
set -u
out=$(cd "$(dirname "$0")" && pwd)
mount -t tmpfs tmpfs /srv && mkdir -p /srv/app/data /srv/backup && mount -t tmpfs -o size=64k tmpfs /srv/backup && cd /srv/app || exit 1
export LC_ALL=C.UTF-8 PATH=/usr/bin:/bin:/usr/lib/postgresql/15/bin:$PATH no_proxy='*'
unset JAVA_TOOL_OPTIONS NODE_OPTIONS
head -c 64k /dev/zero >/srv/backup/filler
for name in orders users; do head -c 300k /dev/urandom >data/$name.dump; done

# Dcron stores ESC as U+241B.
capture() { bash -c "$2" 2>&1 | sed 's/\x1b/␛/g' >"$out/$1.txt"; }

of_python() {
    cat >rates.py <<'END'
import logging, subprocess, sys, urllib.request
logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
mode, value = sys.argv[1:]
logging.info("loading rates, 0 errors so far")
if mode == "key":
    print({"EUR": 1}[value])
if mode == "write":
    with open(value, "w") as file: file.write("x" * 100000)
if mode == "open":
    open(value)
if mode == "run":
    subprocess.run(["cat", value], check=True)
if mode == "fetch":
    urllib.request.urlopen(value)
if mode == "logged":
    try: int(value)
    except ValueError: logging.exception("could not parse the amount")
    logging.info("finished with 1 error")
    sys.exit(1)
if mode == "custom":
    class LedgerOutOfBalance(Exception): pass
    logging.error("cache is unavailable, continuing without it")
    raise LedgerOutOfBalance(value)
END
    capture python-key-chf 'python3 rates.py key CHF'
    capture python-key-usd 'python3 rates.py key USD'
    capture python-full 'python3 rates.py write /srv/backup/rates.csv'
    capture python-missing-a 'python3 rates.py open /srv/in/rates.csv'
    capture python-missing-b 'python3 rates.py open "/srv/in/Q4 report.xlsx"'
    capture python-missing-config 'python3 rates.py open /etc/app/rates.ini'
    capture python-child 'python3 rates.py run /srv/in/rates.csv'
    capture python-chained 'python3 rates.py fetch http://127.0.0.1:1/'
    capture python-logged 'python3 rates.py logged 12,50'
    capture python-custom 'python3 rates.py custom "off by 12 cents"'
}

of_java() {
    cat >Export.java <<'END'
public class Export {
    static void write(int depth, String path) throws Exception {
        if (depth > 0) write(depth - 1, path);
        else try (var file = new java.io.FileOutputStream(path)) { file.write(new byte[100000]); }
    }
    static int loop(int n) { return loop(n + 1) + 1; }
    public static void main(String[] args) {
        if (args[0].equals("loop")) loop(0);
        if (args[0].equals("parse")) Integer.parseInt("12,50");
        try {
            try { write(150, args[0]); } catch (Exception e) { throw new IllegalStateException("batch aborted", e); }
        } catch (Exception e) { throw new RuntimeException("export failed", e); }
    }
}
END
    javac Export.java
    capture java-caused-by 'java Export /srv/backup/export.csv'
    capture java-overflow 'java -XX:MaxJavaStackTraceDepth=200 Export loop'
    capture java-parse 'java Export parse'
}

of_node() {
    capture node-key "node -e 'throw new Error(\"API key expired\")'"
    capture node-ledger "node -e 'throw new Error(\"ledger is out of balance\")'"
    capture node-refused "node -e 'require(\"net\").connect(1, \"127.0.0.1\")'"
    capture node-fetch "node -e 'fetch(\"http://127.0.0.1:2/\")'"
    capture node-module "node -e 'require(\"left-pad\")'"
    capture node-full-a "node -e 'fs.copyFileSync(\"data/orders.dump\", \"/srv/backup/orders.dump\")'"
    capture node-full-b "node -e 'fs.copyFileSync(\"data/users.dump\", \"/srv/backup/users.dump\")'"
}

of_dotnet() {
    mkdir Export
    echo '<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net10.0</TargetFramework></PropertyGroup></Project>' >Export/Export.csproj
    cat >Export/Program.cs <<'END'
using System;
if (args[0] == "parse") int.Parse("12,50");
if (args[0] == "task") System.Threading.Tasks.Task.Run(() => throw new TimeoutException("The ledger did not answer.")).Wait();
try { Write(100); } catch (Exception e) { throw new InvalidOperationException("Export failed.", e); }
void Write(int depth) { if (depth > 0) Write(depth - 1); else System.IO.File.WriteAllBytes(args[0], new byte[100000]); }
END
    dotnet build Export -o bin -v quiet --disable-build-servers
    capture dotnet-inner 'bin/Export /srv/backup/export.csv'
    capture dotnet-parse 'bin/Export parse; exit $?'
    capture dotnet-aggregate 'bin/Export task'
}

of_make() {
    printf 'config:\n\tcat /srv/etc/config\nfull:\n\t@/bin/echo x >/dev/full\nnested:\n\t$(MAKE) config\nsilent:\n\t@exit 3\nquiet:\n\t@exit 3\n' >Makefile
    printf 'compile:\n\tgcc -fdiagnostics-color=always -c main.c\nown:\n\t@echo ledger is out of balance; exit 1\n' >>Makefile
    echo 'int main(void) { return total; }' >main.c
    for target in config full nested silent quiet compile own deploy; do capture make-$target "make $target"; done
}

of_tar() {
    capture tar-missing 'tar -C /srv/mount -cf /dev/null .'
    capture tar-stat 'tar -cf /dev/null data invoices'
    mkdir pages && touch pages/{1..100}.html pages/error.html
    capture tar-verbose 'tar -cvf pages.tar invoices pages'
    capture tar-full-a 'tar -cf /srv/backup/orders.tar data'
    capture tar-full-b 'tar -cf /srv/backup/users.tar data'
    capture tar-gzip 'tar -czf /srv/backup/data.tgz data'
    capture tar-corrupt 'tar -xzf data/orders.dump'
    capture tar-child 'tar -xzf /srv/in/data.tgz'
}

of_rsync() {
    capture rsync-missing 'rsync -av /srv/in/orders.csv data/'
    capture rsync-full-a 'rsync -a data/orders.dump /srv/backup/'
    capture rsync-full-b 'rsync -a data/users.dump /srv/backup/'
    capture rsync-refused 'rsync -a data rsync://127.0.0.1:1/backup'
}

of_shell() {
    capture cp-full-a 'cp data/orders.dump /srv/backup/orders.dump'
    capture cp-full-b 'cp data/users.dump /srv/backup/users.dump'
    capture cp-missing-a 'cp /dev/null /srv/mount/orders.dump'
    capture cp-missing-b 'cp /dev/null /srv/mount/users.dump'
    capture shell-command 'pg_dmp shop'
}

of_curl() {
    python3 -c '
import http.server as h
class Status(h.BaseHTTPRequestHandler):
    def do_GET(self): self.send_error(int(self.path[1:]))
h.HTTPServer(("127.0.0.1", 18473), Status).serve_forever()' 2>/dev/null &
    local server=$!
    sleep 2
    capture curl-404 'curl -f http://127.0.0.1:18473/404'
    capture curl-500 'curl -fsS http://127.0.0.1:18473/500'
    kill $server
    capture curl-refused 'curl http://127.0.0.1:1/'
}

of_psql() {
    install -d -o postgres pg
    /usr/sbin/runuser -u postgres -- initdb -A trust -N pg >/dev/null
    /usr/sbin/runuser -u postgres -- pg_ctl -D pg -l pg/log -o '-h 127.0.0.1 -p 18474 -k /srv/app/pg' -w start >/dev/null
    local psql='psql -h 127.0.0.1 -p 18474 -U postgres'
    printf 'begin;\nselect vat_rate from pg_class;\nselect 1;\ncommit;\n' >load.sql
    capture psql-column "$psql -c 'select vat_rate from pg_class'"
    capture psql-aborted "$psql -f load.sql"
    capture psql-duplicate "$psql -c 'create table orders (id int primary key); insert into orders values (1), (1)'"
    capture psql-db1 "$psql db1"
    capture psql-db2 "$psql db2"
    /usr/sbin/runuser -u postgres -- pg_ctl -D pg -w stop >/dev/null
    capture psql-refused "$psql"
}

for program in ${@:-python java node dotnet make tar rsync shell curl psql}; do of_$program; done
