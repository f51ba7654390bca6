using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Work;

namespace Dcron.Runners.Policy;

/// <summary>
/// The execution policy of a node. A job must pass the node's lists and those of each of its labels, so adding a label never widens
/// its permissions. Each check passes or throws a <see cref="NotAllowedException"/>.
/// </summary>
public sealed class ExecutionPolicy
{
    private const string Section = "dcron.executor.allow", LabelSection = "dcron.executor.allow-by-label";

    private readonly AllowLists ofNode;
    private readonly List<AllowLists> onlyOfNode;
    private readonly ImmutableArray<(string Label, AllowLists Lists)> ofLabels;

    /// <param name="own">Files and folders of the node that no job may name.</param>
    public ExecutionPolicy(RunnerOptions options, ImmutableArray<string> own)
    {
        ofNode = new AllowLists(Section, options.Allow, own);
        onlyOfNode = [ofNode];
        ofLabels = [.. options.AllowByLabel.Select(one => (one.Label, new AllowLists($"{LabelSection}.\"{one.Label}\"", one.Lists, [])))];
        (PrivateOutputFiles, CompleteOutputFiles, OutputFileLimit) = (options.PrivateOutputFiles, options.CompleteOutputFiles, options.OutputFileLimit);
    }

    /// <summary>Only the job's account may read the files that its output is copied to.</summary>
    public bool PrivateOutputFiles { get; }

    /// <summary>A file that output is copied to appears only when its attempt has ended.</summary>
    public bool CompleteOutputFiles { get; }

    /// <inheritdoc cref="RunnerOptions.OutputFileLimit"/>
    public long OutputFileLimit { get; }

    /// <inheritdoc cref="AllowLists.CheckJob"/>
    public void CheckJob(ArmedAttempt attempt)
    {
        // Not by For, since no-op work passes here and must not allocate.
        ofNode.CheckJob(attempt);
        foreach (var (label, lists) in ofLabels)
            if (AllowRule.FitsLabel(label, attempt.Labels)) lists.CheckJob(attempt);
    }

    /// <inheritdoc cref="AllowLists.CheckWork"/>
    public void CheckWork(ArmedAttempt attempt)
    {
        foreach (var lists in For(attempt)) lists.CheckWork(attempt);
    }

    /// <inheritdoc cref="AllowLists.CheckLaunch"/>
    public string CheckLaunch(ArmedAttempt attempt, ShellWork work, string program, string workingDirectory) =>
        For(attempt).Aggregate(program, (allowed, lists) => lists.CheckLaunch(work, allowed, workingDirectory));

    /// <summary>Checks a URL against the node's own list.</summary>
    public void CheckUrl(Uri url) => ofNode.CheckUrl(url);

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

    /// <param name="host">The request's Host header; null: that of the URL.</param>
    public void CheckRequest(ArmedAttempt attempt, Uri url, string? host)
    {
        foreach (var lists in For(attempt))
        {
            lists.CheckUrl(url);
            if (host is not null) lists.CheckHostHeader(url, host);
        }
    }

    public void CheckFile(ArmedAttempt attempt, JobFile file) => For(attempt).ForEach(lists => lists.CheckFile(file));

    public void CheckOutputFolder(ArmedAttempt attempt, string folder) => For(attempt).ForEach(lists => lists.CheckOutputFolder(folder));

    private List<AllowLists> For(ArmedAttempt attempt) => ofLabels.IsEmpty ? onlyOfNode : WithThoseOfLabels(attempt);

    private List<AllowLists> WithThoseOfLabels(ArmedAttempt attempt) =>
        [ofNode, .. ofLabels.Where(one => AllowRule.FitsLabel(one.Label, attempt.Labels)).Select(one => one.Lists)];
}
