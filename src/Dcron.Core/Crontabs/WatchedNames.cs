using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Builds the names of watched jobs: a readable slug, and a suffix that binds the name to its node, file and
/// account. The hash is cryptographic, so a line cannot be crafted to get another line's name. These names must never
/// change.</summary>
public static class WatchedNames
{
    public const int MaxSlugLength = JobId.MaxLength - SuffixLength - 1;
    public const char NodeSeparator = '@';

    private const string SuffixAlphabet = "0123456789abcdefghjkmnpqrstvwxyz";
    private const int SuffixLength = 12;

    /// <param name="slug">A valid job name of at most <see cref="MaxSlugLength"/> characters.</param>
    public static JobId Create(string slug, CrontabSource source, string account) =>
        JobId.Parse($"{slug}-{ComputeSuffix(source, account)}");

    /// <summary>The name of a watched job without its hash. Users may type it instead.</summary>
    public static string GetShortName(string name) => name[..Math.Max(0, name.Length - SuffixLength - 1)];

    /// <summary>Names a watched job by its line and node, such as <c>rotate@web1</c>.</summary>
    public static string GetNameOnNode(string name, string node) =>
        $"{(GetShortName(name) is { Length: > 0 } line ? line : name)}{NodeSeparator}{node}";

    /// <summary>Whether the job's name suffix matches its source and account.</summary>
    public static bool HasValidNameSuffix(JobDefinition job) =>
        job is { Crontab: { Nodes.IsEmpty: false } source, Work: ShellWork { User: { } account } }
        && job.Name.Value.EndsWith($"-{ComputeSuffix(source, account)}", StringComparison.Ordinal);

    // A once line is the same job on every node and in every directory.
    private static string ComputeSuffix(CrontabSource source, string account)
    {
        var place = source.IsLocal
            ? $"{source.Nodes[0]}\0{source.File}"
            : $"\0{source.File[(source.File.LastIndexOf('/') + 1)..]}";
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{place}\0{account}\0{source.Key}"));
        return string.Concat(hash.Take(SuffixLength).Select(value => SuffixAlphabet[value % SuffixAlphabet.Length]));
    }
}
