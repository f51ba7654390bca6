using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Dcron.Core.Work;

/// <summary>What a job does when it runs. One record a kind; the kind selects the runner.</summary>
[JobPart]
public abstract record WorkSpec
{
    /// <summary>The word for this kind in documents and on the wire: <c>shell</c>, <c>http</c>, <c>noop</c>, <c>foreign</c>.</summary>
    public abstract string Kind { get; }
}

/// <summary>
/// A process: either <see cref="Command"/>, given to <see cref="Shell"/> with <c>-c</c>, or <see cref="Arguments"/>, started as they
/// stand (the first is the program). A job has exactly one of the two; a run by hand may give its command arguments, which are then the
/// command's positional parameters.
/// </summary>
public sealed record ShellWork : WorkSpec
{
    public const string KindName = "shell";

    /// <summary>As <see cref="WorkingDirectory"/>, also before a slash: the home folder of the account that the job runs as.</summary>
    public const string HomeFolder = "~";

    public override string Kind => KindName;

    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string? Command { get; init; }

    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>The shell for <see cref="Command"/>; null: <c>/bin/sh</c>, on Windows <c>cmd.exe</c>.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string? Shell { get; init; }

    /// <summary>Null: the home folder of <see cref="User"/> where one is set, else the node's own working directory.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string? WorkingDirectory { get; init; }

    [JobField(Secrecy.Secret, OnEdit.Rearm, FastPath = true)]
    public ImmutableSortedDictionary<string, string> Environment { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The account to run as; null: the node's own. Needs a node that runs as root.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string? User { get; init; }

    /// <summary>Fed to standard input, which is otherwise empty.</summary>
    [JobField(Secrecy.Secret, OnEdit.Rearm, FastPath = true)]
    public string? Stdin { get; init; }

    /// <summary>Bytes of memory that it and all it starts may hold; beyond them they are killed. Null: no limit. Needs a node on Linux.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public long? MemoryLimit { get; init; }

    /// <summary>What it writes its output in, by one of the names that <see cref="TextEncodings"/> knows; null: UTF-8.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string? OutputEncoding { get; init; }

    /// <summary>What each line of standard error begins with under <see cref="MarkStderr"/>.</summary>
    public const string StderrMark = "stderr: ";

    /// <summary>Standard error has a pipe of its own, and its lines are marked. The price is their exact place among the others.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public bool MarkStderr { get; init; }

    /// <summary>The command runs in a PAM session of its user, as under cron.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, Format = 3)]
    public bool Pam { get; init; }

    /// <summary>Exit codes that count as success. 0 always does.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, Format = 3)]
    public ImmutableArray<int> SuccessExitCodes { get; init; } = [];

    /// <summary>Exit codes of failures that a retry cannot fix.</summary>
    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true, Format = 3)]
    public ImmutableArray<int> NoRetryExitCodes { get; init; } = [];

    public bool Equals(ShellWork? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Command, Arguments.Length, User);
}

/// <summary>An HTTP request that succeeds when the answer is what was expected.</summary>
public sealed record HttpWork : WorkSpec
{
    public const string KindName = "http";
    public override string Kind => KindName;

    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string Method { get; init; } = "GET";

    /// <summary>Absolute, http or https.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public required string Url { get; init; }

    [JobField(Secrecy.Secret, OnEdit.Rearm, FastPath = true)]
    public ImmutableSortedDictionary<string, string> Headers { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    [JobField(Secrecy.Secret, OnEdit.Rearm, FastPath = true)]
    public string? Body { get; init; }

    /// <summary>Status codes that mean success; empty: 200 to 299.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public ImmutableArray<int> ExpectedStatus { get; init; } = [];

    /// <summary>Every status code means success; <see cref="ExpectedStatus"/> is then empty.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public bool AnyStatus { get; init; }

    /// <summary>A regular expression that the body must match; null: any body.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string? ExpectedBody { get; init; }

    /// <summary>The output shows the headers of the request and of the answer as well.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public bool Verbose { get; init; }

    /// <summary>A line with which the output of each run begins, such as what of the job could not be sent; null: none.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string? Remark { get; init; }

    /// <summary>The request never shares a connection, however busy its server is.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, Format = 3)]
    public bool NewConnection { get; init; }

    public HttpTls Tls { get; init; } = HttpTls.Default;

    /// <summary>The pattern of <see cref="ExpectedBody"/> as every node reads it. Compiling is cheap, and matching has a timeout.</summary>
    /// <exception cref="ArgumentException">It is no regular expression.</exception>
    /// <exception cref="NotSupportedException">It needs what cannot be matched in linear time: look-around, back-references, very large repeats.</exception>
    public static Regex BodyPattern(string pattern) => BodyPatterns.Compile(pattern);

    public bool Equals(HttpWork? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Method, Url, Body);
}

/// <summary>How an HTTPS server is trusted and how the node shows who it is. Paths are read on the node that runs the job.</summary>
/// <param name="SkipVerify">Accept any certificate.</param>
/// <param name="CaFile">PEM file of authorities to trust instead of the system's; null: the system's.</param>
/// <param name="CertificateFile">PEM client certificate; null: none.</param>
/// <param name="KeyFile">PEM key of the client certificate.</param>
[JobPart]
public sealed record HttpTls(
    [property: JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)] bool SkipVerify,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)] string? CaFile,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)] string? CertificateFile,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)] string? KeyFile)
{
    public static readonly HttpTls Default = new(false, null, null, null);
}

/// <summary>Does nothing and succeeds at once: for trying out a schedule, and for measuring Dcron itself.</summary>
public sealed record NoopWork : WorkSpec
{
    public const string KindName = "noop";
    public override string Kind => KindName;
}

/// <summary>
/// Work that another scheduler's client asked for and that no runner of Dcron can perform, kept as it was written. Each attempt of it
/// fails, and says so.
/// </summary>
public sealed record ForeignWork : WorkSpec
{
    public const string KindName = "foreign";
    public override string Kind => KindName;

    /// <summary>What the other scheduler would run it with; may be empty.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public string Executor { get; init; } = "";

    [JobField(Secrecy.Secret, OnEdit.Rearm, FastPath = true)]
    public ImmutableSortedDictionary<string, string> Config { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Why it cannot run, for people.</summary>
    [JobField(Secrecy.Custom, OnEdit.Rearm, FastPath = true)]
    public string Reason { get; init; } = "";

    public bool Equals(ForeignWork? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Executor, Config.Count);
}
