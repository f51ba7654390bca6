namespace Dcron.Runners.Policy;

/// <summary>The execution policy of a node. A job must pass the node's lists and those of each of its labels, so adding
/// a label never widens its permissions. Each check passes or throws a <see cref="NotAllowedException"/>.</summary>
public sealed class ExecutionPolicy
{
    private const string ConfigSection = "dcron.executor.allow",
        LabelConfigSection = "dcron.executor.allow-by-label";

    private readonly AllowLists nodeLists;
    private readonly List<AllowLists> defaultApplicableLists;
    private readonly ImmutableArray<(string Label, AllowLists Lists)> labelLists;

    /// <param name="protectedPaths">The node's files and directories that no job may reference.</param>
    public ExecutionPolicy(RunnerOptions options, ImmutableArray<string> protectedPaths)
    {
        nodeLists = new AllowLists(ConfigSection, options.AllowListsByName, protectedPaths);
        defaultApplicableLists = [nodeLists];
        labelLists =
        [
            .. options.AllowListsByLabel.Select(one =>
                (one.Label, new AllowLists($"{LabelConfigSection}.\"{one.Label}\"", one.Lists, []))
            ),
        ];
        AreOutputFilesPrivate = options.AreOutputFilesPrivate;
        HidesOutputFilesUntilComplete = options.HidesOutputFilesUntilComplete;
        MaxOutputFileBytes = options.MaxOutputFileBytes;
    }

    /// <summary>Whether only the job's account may read its output files.</summary>
    public bool AreOutputFilesPrivate { get; }

    /// <summary>Whether an output file appears only after its attempt has ended.</summary>
    public bool HidesOutputFilesUntilComplete { get; }

    /// <inheritdoc cref="RunnerOptions.MaxOutputFileBytes"/>
    public long MaxOutputFileBytes { get; }

    /// <inheritdoc cref="AllowLists.CheckJob"/>
    public void CheckJob(ArmedAttempt attempt)
    {
        // Iterates directly, without a list, because no-op work passes here and must not allocate.
        nodeLists.CheckJob(attempt);
        foreach (var (label, lists) in labelLists)
            if (AllowRule.MatchesLabel(label, attempt.Labels))
                lists.CheckJob(attempt);
    }

    /// <inheritdoc cref="AllowLists.CheckWork"/>
    public void CheckWork(ArmedAttempt attempt)
    {
        foreach (var lists in GetApplicableLists(attempt))
            lists.CheckWork(attempt);
    }

    /// <inheritdoc cref="AllowLists.CheckLaunch"/>
    public string CheckLaunch(ArmedAttempt attempt, ShellWork work, string program, string workingDirectory) =>
        GetApplicableLists(attempt)
            .Aggregate(program, (allowed, lists) => lists.CheckLaunch(work, allowed, workingDirectory));

    /// <summary>Checks a URL against the node's own list.</summary>
    public void CheckUrl(Uri url) => nodeLists.CheckUrl(url);

    /// <summary>As <see cref="CheckUrl"/>, for a URL that must not appear in a message.</summary>
    public bool AllowsUrl(Uri url)
    {
        try
        {
            CheckUrl(url);
            return true;
        }
        catch (NotAllowedException)
        {
            return false;
        }
    }

    /// <param name="host">The request's Host header, or null if it has none.</param>
    public void CheckRequest(ArmedAttempt attempt, Uri url, string? host)
    {
        foreach (var lists in GetApplicableLists(attempt))
        {
            lists.CheckUrl(url);
            if (host is not null)
                lists.CheckHostHeader(url, host);
        }
    }

    public void CheckFile(ArmedAttempt attempt, JobFile file) =>
        GetApplicableLists(attempt).ForEach(lists => lists.CheckFile(file));

    public void CheckOutputFolder(ArmedAttempt attempt, string folder) =>
        GetApplicableLists(attempt).ForEach(lists => lists.CheckOutputFolder(folder));

    private List<AllowLists> GetApplicableLists(ArmedAttempt attempt) =>
        labelLists.IsEmpty ? defaultApplicableLists : GetNodeAndLabelLists(attempt);

    private List<AllowLists> GetNodeAndLabelLists(ArmedAttempt attempt) =>
        [
            nodeLists,
            .. labelLists.Where(one => AllowRule.MatchesLabel(one.Label, attempt.Labels)).Select(one => one.Lists),
        ];
}
