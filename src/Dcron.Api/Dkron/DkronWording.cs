namespace Dcron.Api.Dkron;

/// <summary>Error texts under <c>/v1</c> are a compatibility contract: Dkron has no error codes, so its clients match
/// on text. If you reword a message that is shared with the native API, add a row here.</summary>
internal static class DkronWording
{
    // Applied in order. A message with interpolated values needs one row per changed phrase.
    private static readonly (string Current, string Released)[] Replacements =
    [
        // Job validation
        ("' would never run: no date matches all of its fields", "' is never due: no day is in all of its fields"),
        ("startsAt; otherwise the job would never run", "startsAt; as it stands the job would never be due"),
        ("0 key-value pairs", "0 members"),
        ("is not a valid tag name: expected", "is not a tag name, which is"),
        ("is not a valid user name", "is not the name of an account"),
        (
            "is not a valid variable name: it must not be empty or contain '=' or control characters",
            "is not the name of a variable, which is not empty and has no '=' or control character"
        ),
        ("is reserved: Dcron sets it for every job", "is set by Dcron itself for every job"),
        (
            "is a placeholder from a node that is too old for this job type; export the job from a node that supports the type",
            "is how a node shows a kind of work that is newer than it; export the job from a node that knows the kind"
        ),
        (
            "is not a valid HTTP method: use upper-case letters (CONNECT is not allowed)",
            "is not a method of HTTP, which is upper-case letters (and not CONNECT)"
        ),
        ("must not contain a user name or password", "must not hold a user or password"),
        ("is not a valid header name", "is not the name of a header"),
        (
            "is specified twice (header names are case-insensitive); remove one",
            "is given twice, in different case; keep one"
        ),
        ("is required when keyFile is set", "is missing; keyFile is its key"),
        (
            "is required because automatic runs cannot prompt for a value; set a default, or use",
            "is missing, and nobody can be asked when the job runs by itself; give one, or"
        ),
        ("are passed as environment variables, which", "are variables of a process, and"),
        (" jobs do not have", " work has none"),
        ("' is a per-node crontab line", "' is a plain crontab line"),
        // An unavailable or busy scheduler
        ("No scheduler responded within", "No scheduler answered within"),
        ("No scheduler sent this node the job list", "No scheduler has told this node of its jobs"),
        (
            "A failover may be in progress, the journal may be unavailable",
            "A takeover may be under way, its journal may not answer"
        ),
        ("no scheduler node is up", "no node with role scheduler is up"),
        ("no scheduler node responded", "no scheduler node answered"),
        (
            "The request may or may not have been applied; it is safe to retry",
            "Whether the request was carried out is not known; it is safe to repeat it"
        ),
        (
            "This node cannot validate tokens without one. Try again, or use",
            "Without one this node cannot tell which tokens count. Ask again, or"
        ),
        (
            "This node's node directory is not responding; check its log",
            "This node's own directory of nodes does not answer; its log may tell why"
        ),
        ("it is offline, and the scheduler waits for it", "it is away, and its attempts are awaited"),
        ("The history did not respond: unexpected response", "The history did not answer: unexpected answer"),
        ("The history did not respond", "The history did not answer"),
        (
            " because the request could not be audited; it is safe to retry",
            ", since it could not be recorded; it is safe to repeat it"
        ),
        ("The audit log is unavailable", "The audit is out of reach"),
        ("The response exceeds the limit", "The answer exceeds the limit"),
        (
            "was waiting for the store; check the job and retry if needed",
            "waited for the store; look at the job, and repeat the request if it is still wanted"
        ),
        ("internal error; see the active scheduler's log", "an internal error, which the scheduler's log tells"),
        // Host and request limits
        ("Unrecognized host name", "This node does not answer to the host name"),
        (
            "Use the node's IP address or localhost. If a reverse proxy forwards that name, set dcron.http.public-url to the proxy's URL",
            "Use its IP address or localhost; where a proxy before it passes the name on, put the proxy's address into dcron.http.public-url"
        ),
        ("This address has reached its limit of ", ""),
        (
            "concurrent requests (dcron.http.requests-per-client). Wait for a response before sending more",
            "requests from this address are being worked on, the most that are (dcron.http.requests-per-client). Wait for their answers before you send more"
        ),
        ("Too many failed authentication attempts from this address (", ""),
        (" in one minute).", " attempts from this address have failed within a minute."),
        // Tokens
        ("Authentication is required.", "This node asks who is calling."),
        ("TOKEN'. An administrator can create one with", "TOKEN'; an administrator makes one by"),
        ("This is not a Dcron token: tokens start with", "This is no token of Dcron: those begin with"),
        (
            "The token is truncated. Copy the whole token again; it contains no spaces or line breaks",
            "The token is cut short. Copy the whole of it again: it is one word"
        ),
        ("Copy the whole token again", "Copy the whole of it again"),
        (
            "The token is corrupt: its checksum does not match. Copy it again without any surrounding text",
            "The token is damaged: its checksum does not fit. Copy it again, and nothing around it"
        ),
        (
            "This invitation is valid only for 'dcrond join'. Create an API token with",
            "This is an invitation, good for 'dcrond join' alone. The API takes a token of"
        ),
        (
            "Unknown token: it belongs to another cluster, or it expired or was revoked more than a week ago. Request a new one",
            "This cluster does not know the token: it is of another cluster, or ended more than a week ago. Ask for a new one"
        ),
        ("; this node's time is", "; by this node's clock it is"),
        ("Create a new one: dcron token", "Have a new one made: dcron token"),
        ("The credentials of '", "What '"),
        ("' have expired. Sign in", "' has signed in with has expired. Sign in"),
        (
            "This node cannot validate tokens because it has been out of contact with the scheduler for too long. Try another node",
            "This node has heard no scheduler for too long to tell which tokens count. Ask another node"
        ),
        // JWTs, client certificates and role mapping
        ("The identity provider at", "The provider at"),
        ("reports its issuer as", "calls itself"),
        ("must set dcron.auth.oidc.issuer to that value", "has to put that into dcron.auth.oidc.issuer"),
        ("cannot reach the identity provider", "cannot reach the provider"),
        ("; see the node's log for the cause. Try again later", "; its log tells why. Try again later"),
        (
            "The JWT has no subject. Configure the identity provider to include the 'sub' claim",
            "The JWT does not say whose it is. Have the provider put the claim 'sub' into it"
        ),
        (
            "The JWT has the wrong audience. Request a token",
            "The JWT is meant for somebody else. Ask the provider for one"
        ),
        (
            "this cluster's identity provider (dcron.auth.oidc.issuer). Request a new token from that provider",
            "the provider of this cluster (dcron.auth.oidc.issuer). Ask that one for a new one"
        ),
        (
            "it is truncated, corrupt or encrypted. Send a complete token that is signed but not encrypted",
            "it is cut, damaged or encrypted. Send the whole of one that is only signed"
        ),
        (
            "The JWT has no lifetime. Configure the identity provider to include 'iat' and 'exp'",
            "The JWT does not say how long it lasts. Have the provider put 'iat' and 'exp' into it"
        ),
        ("Request a new token.", "Ask the provider for a new one."),
        ("The JWT is not valid before", "The JWT begins at"),
        ("Check for clock skew.", "Set the clocks."),
        ("The JWT is valid for", "The JWT lasts"),
        ("JWTs cannot be revoked, so the limit is", "As it cannot be revoked,"),
        (
            "minutes (dcron.auth.oidc.machines.max-lifetime). Configure a shorter token lifetime at the identity provider",
            "are the most (dcron.auth.oidc.machines.max-lifetime). Have the provider make shorter ones"
        ),
        ("' could not be authenticated:", "' is not let in:"),
        ("Use another certificate or an API token", "Show another certificate, or a token"),
        ("its certificate was issued by an untrusted CA", "its certificate is of another authority"),
        ("; this machine's time is", ", and this machine's clock says"),
        (
            "a user certificate must have the extended key usage clientAuth but not serverAuth, which is reserved for nodes",
            "a person's certificate must have the extended key usage clientAuth, and not serverAuth as that of a node has"
        ),
        (" contains only ", " has "),
        ("Ask an administrator to assign one in", "Ask an administrator, who gives roles in"),
        // Authorization
        ("' has the role ", "' is "),
        (" and may not ", ", and may not "),
        (". Required role: ", ". That takes the role "),
        (". Ask an administrator.", ": ask an administrator."),
        (", or acknowledge or silence alerts", ""),
        ("manage nodes, channels, backups and", "manage nodes and"),
        (
            "create, edit or delete jobs, delete their history or output, or override a run's arguments or environment",
            "put or delete jobs, delete their history, or run them with other arguments or environment"
        ),
        ("other users' tokens, or read the node and audit logs", "the tokens of others, or read log and audit"),
        ("would not have those labels. Add them to the job", "would be none of these. Add that to its labels"),
        ("' is used by a job that '", "' is taken by a job that '"),
        ("may not change; choose another name", "may not change; take another"),
        (
            "is outside that label scope. Ask an editor with access to both jobs to make",
            "is none of these. Ask an editor of both to let"
        ),
        ("' depend on it.", "' run after it."),
        ("outside the label scope of", "outside the labels of"),
        ("Ask an editor with access to both jobs.", "Ask an editor of both."),
        ("With label-restricted access, a chart can cover at most", "Within labels the runs of"),
        (" jobs. Specify a job.", " jobs at most are counted together. Name a job."),
        ("' has the masked value '", "' has '"),
        (
            "as shown to viewers and operators; supply the real values, or export the job",
            "as viewers and operators see it; write the values, or export it"
        ),
        ("may not run jobs during the pause", "may not run one meanwhile"),
        ("Ask an editor who is not limited to labels", "Ask an editor of all jobs"),
        ("to resume it or override the pause", "to lift or override that pause"),
        // Store errors, which a 503 quotes when the history or the audit log fails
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

    /// <summary>Returns the message in the wording that <c>/v1</c> was released with.</summary>
    public static string ToReleasedWording(string message) =>
        Replacements.Aggregate(message, (text, phrase) =>
            text.Replace(phrase.Current, phrase.Released, StringComparison.Ordinal)
        );
}
