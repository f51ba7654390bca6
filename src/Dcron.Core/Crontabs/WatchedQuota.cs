using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Combines the lines of a node's files within the limits of <see cref="WatchedCrontabs"/>.</summary>
public static class WatchedQuota
{
    /// <summary>Root's files come first. The users share the rest evenly, so the largest crontab is the first to lose
    /// its last lines.</summary>
    public static ImmutableArray<WatchedLine> SelectLinesWithinQuota(
        IEnumerable<(WatchedFile File, ImmutableArray<WatchedLine> Lines)> files,
        List<string> problems
    )
    {
        var ranked = new List<(WatchedLine Line, bool IsUsers, double Share)>();
        var byName = new Dictionary<JobId, WatchedLine>();
        foreach (var (file, lines) in files)
        {
            var count = 0.0;
            var size = 0.0;
            foreach (var line in lines)
            {
                if (byName.TryAdd(line.Job.Name, line))
                {
                    count++;
                    size += GetSizeInBytes(line);
                    var share = Math.Max(
                        count / WatchedCrontabs.MaxLinesPerNode,
                        size / WatchedCrontabs.MaxBytesPerNode
                    );
                    ranked.Add((line, !file.IsOwnedByRoot, share));
                }
                else if (byName[line.Job.Name].Job.Crontab is { } first && first.Digest != line.Job.Crontab!.Digest)
                {
                    problems.Add(
                        $"{file.Path}:{line.Job.Crontab.Line}: the line does not run: {first.File}:{first.Line} is the same 'once' job; rename one"
                    );
                }
            }
        }

        var admitted = new HashSet<JobId>();
        var cut = new HashSet<string>();
        var bytes = 0L;
        foreach (var (line, _, _) in ranked.OrderBy(each => each.IsUsers).ThenBy(each => each.Share))
        {
            var source = line.Job.Crontab!;
            bytes += GetSizeInBytes(line);
            if (admitted.Count < WatchedCrontabs.MaxLinesPerNode && bytes <= WatchedCrontabs.MaxBytesPerNode)
                admitted.Add(line.Job.Name);
            else if (cut.Add(source.File))
                problems.Add(
                    $"{source.File}:{source.Line}: this line and the following ones do not run: a node's crontabs can have at most "
                        + $"{WatchedCrontabs.MaxLinesPerNode} jobs with {WatchedCrontabs.MaxBytesPerNode / 1024} KiB of text; remove lines, or import them"
                );
        }

        return [.. ranked.Select(each => each.Line).Where(line => admitted.Contains(line.Job.Name))];
    }

    private static int GetSizeInBytes(WatchedLine line)
    {
        var job = line.SanitizedJob;
        var work = (ShellWork)job.Work;
        string?[] texts =
        [
            job.Crontab!.File,
            job.Schedule.Text,
            work.Command,
            work.Shell,
            work.WorkingDirectory,
            .. job.Labels.Keys,
            .. job.Labels.Values,
        ];
        return texts.Sum(text => Encoding.UTF8.GetByteCount(text ?? ""));
    }
}
