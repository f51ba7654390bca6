namespace Dcron.Core.Work;

/// <summary>What a job does when it runs. Each job type has its own record, and the type selects the runner.</summary>
[JobPart]
public abstract record WorkSpec
{
    /// <summary>The job type's name in documents and on the wire: shell, http, noop or foreign.</summary>
    public abstract string Kind { get; }
}

/// <summary>A process: either <see cref="Command"/>, passed to <see cref="Shell"/> with <c>-c</c>, or
/// <see cref="Arguments"/>, executed directly with the first as the program. A job has exactly one of the two. A manual
/// run may add arguments to a command, which become its positional parameters.</summary>
public sealed record ShellWork : WorkSpec
{
    public const string KindName = "shell";

    /// <summary>At the start of <see cref="WorkingDirectory"/>, the home directory of the job's account.</summary>
    public const string HomeDirectoryAlias = "~";

    public override string Kind => KindName;

    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string? Command { get; init; }

    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>The shell for <see cref="Command"/>. Defaults to /bin/sh, or cmd.exe on Windows.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string? Shell { get; init; }

    /// <summary>The default is the home directory of <see cref="User"/> if that is set, or else the node's working
    /// directory.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string? WorkingDirectory { get; init; }

    [JobField(Secrecy.Secret, OnEdit.Rearm, SupportsFastPath = true)]
    public ImmutableSortedDictionary<string, string> Environment { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The account to run as, or null for the node's own. Requires a node that runs as root.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string? User { get; init; }

    /// <summary>Fed to standard input, which is otherwise empty.</summary>
    [JobField(Secrecy.Secret, OnEdit.Rearm, SupportsFastPath = true)]
    public string? Stdin { get; init; }

    /// <summary>The memory limit in bytes for the process and its descendants, which are killed if they exceed it. Null
    /// for no limit. Requires Linux.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public long? MemoryLimit { get; init; }

    /// <summary>The output's encoding, as a name known to <see cref="TextEncodings"/>. The default is UTF-8.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string? OutputEncoding { get; init; }

    /// <summary>The prefix of each line of standard error if <see cref="MarkStderr"/> is set.</summary>
    public const string StderrLinePrefix = "stderr: ";

    /// <summary>Whether standard error has its own pipe and its lines are marked. Their exact order relative to
    /// standard output is then lost.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public bool MarkStderr { get; init; }

    /// <summary>The command runs in a PAM session of its user, as under cron.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, MinStorageFormat = 3)]
    public bool Pam { get; init; }

    /// <summary>Exit codes that count as success. 0 always does.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, MinStorageFormat = 3)]
    public ImmutableArray<int> SuccessExitCodes { get; init; } = [];

    /// <summary>Exit codes of failures that a retry cannot fix.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, MinStorageFormat = 3)]
    public ImmutableArray<int> NoRetryExitCodes { get; init; } = [];

    public bool Equals(ShellWork? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Command, Arguments.Length, User);
}

/// <summary>An HTTP request that succeeds if the response meets the expectations.</summary>
public sealed record HttpWork : WorkSpec
{
    public const string KindName = "http";
    public override string Kind => KindName;

    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string Method { get; init; } = "GET";

    /// <summary>Absolute, http or https.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public required string Url { get; init; }

    [JobField(Secrecy.Secret, OnEdit.Rearm, SupportsFastPath = true)]
    public ImmutableSortedDictionary<string, string> Headers { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    [JobField(Secrecy.Secret, OnEdit.Rearm, SupportsFastPath = true)]
    public string? Body { get; init; }

    /// <summary>Status codes that mean success. If empty, 200 to 299.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public ImmutableArray<int> ExpectedStatus { get; init; } = [];

    /// <summary>Every status code means success; <see cref="ExpectedStatus"/> is then empty.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public bool AnyStatus { get; init; }

    /// <summary>A regular expression that the body must match, or null to accept any body.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string? ExpectedBody { get; init; }

    /// <summary>Whether the output includes the request and response headers.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public bool Verbose { get; init; }

    /// <summary>An optional first line for each run's output, such as a note about parts of the job that could not be
    /// sent.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string? Remark { get; init; }

    /// <summary>The request never shares a connection, however busy its server is.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, MinStorageFormat = 3)]
    public bool NewConnection { get; init; }

    public HttpTls Tls { get; init; } = HttpTls.Default;

    /// <summary>Compiles an <see cref="ExpectedBody"/> pattern, identically on every node. Compiling is cheap, and
    /// matching has a timeout.</summary>
    /// <exception cref="ArgumentException">The pattern is not a valid regular expression.</exception>
    /// <exception cref="NotSupportedException">The pattern cannot be matched in linear time, because it uses
    /// look-around, back-references or very large repeats.</exception>
    public static Regex CompileBodyPattern(string pattern) => BodyPatterns.Compile(pattern);

    public bool Equals(HttpWork? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Method, Url, Body);
}

/// <summary>
/// Server verification and client authentication for an HTTPS job. Paths are read on the node that runs the job.
/// </summary>
/// <param name="SkipVerify">Accept any certificate.</param>
/// <param name="CaFile">A PEM file of CAs to trust, or null to use the system's.</param>
/// <param name="CertificateFile">An optional PEM client certificate.</param>
/// <param name="KeyFile">PEM key of the client certificate.</param>
[JobPart]
public sealed record HttpTls(
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)] bool SkipVerify,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)] string? CaFile,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)] string? CertificateFile,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)] string? KeyFile
)
{
    public static readonly HttpTls Default = new(false, null, null, null);
}

/// <summary>Does nothing and succeeds at once: for trying out a schedule, and for measuring Dcron itself.</summary>
public sealed record NoopWork : WorkSpec
{
    public const string KindName = "noop";
    public override string Kind => KindName;
}

/// <summary>Work submitted through another scheduler's API that no Dcron runner supports. It is stored as written, and
/// each attempt fails with the reason.</summary>
public sealed record ForeignWork : WorkSpec
{
    public const string KindName = "foreign";
    public override string Kind => KindName;

    /// <summary>The other scheduler's executor name. May be empty.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public string Executor { get; init; } = "";

    [JobField(Secrecy.Secret, OnEdit.Rearm, SupportsFastPath = true)]
    public ImmutableSortedDictionary<string, string> Config { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Why it cannot run, as shown to users.</summary>
    [JobField(Secrecy.Custom, OnEdit.Rearm, SupportsFastPath = true)]
    public string Reason { get; init; } = "";

    public bool Equals(ForeignWork? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Executor, Config.Count);
}
