namespace Dcron.Api.Dkron;

// A 503 quotes the store's own error when the history or the audit log fails.
internal static partial class DkronWording
{
    private static readonly (string Current, string Released)[] StoragePhrases =
    [
        ("The audit log in ", "The audit in "),
        (
            ", written by a newer dcrond. This release supports version",
            ", made by a newer dcrond; this one knows version"
        ),
        ("Run the newer release, or use a different", "Run the newer release, or use another"),
        // SQLite
        ("cannot be opened: the directory", "cannot be opened: the folder"),
        ("set dcron.data-dir to an existing directory", "set dcron.data-dir to one that exists"),
        ("Make that user the owner of", "Give that user the folder"),
        ("and its files, or use a different dcron.data-dir", "and the files in it, or set dcron.data-dir to another"),
        ("Stop the node and run 'dcrond store reset-history'", "Move the file away"),
        ("set dcron.data-dir to another directory", "set dcron.data-dir to another folder"),
        (
            "is corrupt. Stop the node, then restore the file from a backup or run 'dcrond store reset-history' (no jobs are lost)",
            "is damaged. Stop the node, move the file away (the history starts anew; no job is lost with it), or restore it from a backup"
        ),
        ("cannot be written: the ", "cannot grow: the "),
        ("Free up space; writes resume automatically", "Make room; writing goes on by itself"),
        ("Close any tool that has it open. Only one", "Only one"),
        (
            "can use a data directory: stop the other one, or give it its own dcron.data-dir",
            "may use a data folder: stop the other, or give it a dcron.data-dir of its own"
        ),
        // PostgreSQL
        (
            "timed out. Check the server's load and the network connection",
            "did not answer in time. See whether the server is overloaded or the network cut"
        ),
        (" rejected user '", " refused user '"),
        ("Correct the user name or password", "Correct the user name or the password"),
        ("cannot be opened: the database does not exist", "cannot be opened: the server has no such database"),
        (" denied access: ", " refused: "),
        ("permission to create and use tables in that database", "the right to create and use tables there"),
        ("has run out of connections", "has no connection left"),
        // etcd
        ("Cannot access the history in etcd", "The history in etcd"),
        ("Several nodes are trimming the etcd history of", "The history of"),
        (
            "concurrently. Retrying in a minute",
            "in etcd is trimmed by several nodes at once. It is tried again in a minute"
        ),
        ("etcd: Reading the history", "etcd: Read of the history"),
        ("etcd: Writing the history", "etcd: Write of the history"),
        ("etcd: Trimming the history", "etcd: Trimming of the history"),
        ("etcd: Initializing the history", "etcd: Start of the history"),
        ("the etcd members are running and that", "the etcd members runs, and that"),
        (".endpoints lists them", ".endpoints names them"),
        ("The request timed out (", "No answer in time ("),
        (" s). Check the members' load", " s): check the members' load"),
        (
            "has reached its quota. Compact it, run 'etcdctl defrag' on every member",
            "is at its quota: compact, 'etcdctl defrag' every member"
        ),
        ("etcd requires authentication", "This etcd wants a user"),
        ("returned by EtcdClientOptions.Credentials,", "that EtcdClientOptions.Credentials gives,"),
        ("whether etcd authentication is enabled", "whether etcd's authentication is on"),
        ("read and write access to the prefix", "read and write on the prefix"),
        ("the members' certificates must be signed by ca-file", "ca-file"),
        (
            "and match the host name. Set certificate-file if etcd requires a client certificate",
            "must have signed the members' certificates, which must name the host; certificate-file where etcd asks for one"
        ),
        (
            "etcd's --max-txn-ops or --max-request-bytes, or lower the plugin's max-operations or max-transaction-size",
            "--max-txn-ops or --max-request-bytes of etcd, or lower max-operations or max-transaction-size of the plugin"
        ),
        (
            "This member is a learner. Promote it (etcdctl member promote), or remove it from the endpoints until it is promoted",
            "It is a learner: promote it (etcdctl member promote), or leave it out of the endpoints until then"
        ),
        (
            "etcd rejects the tokens it issues. Check the members' --auth-token setting, and whether they keep restarting",
            "etcd refuses the tokens that it gives: see --auth-token of its members, and whether they start again and again"
        ),
        (
            "The members' data is inconsistent (alarm CORRUPT). Run 'etcdctl alarm list' to find the member to remove and add again",
            "The data of its members differs (alarm CORRUPT): 'etcdctl alarm list' names the member to remove and add anew"
        ),
        ("the connection was lost while sending a request", "the connection broke while a request was sent"),
        ("Cannot get credentials for", "No user and password for"),
    ];
}
