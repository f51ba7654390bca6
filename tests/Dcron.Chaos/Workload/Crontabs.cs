namespace Dcron.Chaos.Workload;

/// <summary>The crontabs watched by a linked executor and a member. Each has a per-node line and a once line, and is
/// redeployed repeatedly.</summary>
internal sealed class Crontabs(string folder)
{
    public static readonly string[] Nodes = ["e1", "e2"];

    private string RunLogPath => Path.Combine(folder, "runs");

    public string GetCrontabPath(string node) => Path.Combine(folder, node, "app");

    public void Deploy(string node, int version)
    {
        var command = $"{Environment.UserName} echo $DCRON_EXECUTION_ID $DCRON_NODE $FILE v{version} >>'{RunLogPath}'";
        var next = Path.Combine(Directory.CreateDirectory(Path.Combine(folder, node)).FullName, "next");
        File.WriteAllText(
            next,
            $"""
            FILE={node}
            # dcron: name=plain
            @every {4 + version}s {command}
            # dcron: name=shared
            # dcron: once
            @every 3s {command}

            """
        );
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(next, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.Move(next, GetCrontabPath(node), overwrite: true);
    }

    public async Task RedeployAsync(int seed, CancellationToken stop)
    {
        for (
            var random = new Random(seed);
            !stop.IsCancellationRequested;
            await Wait.ForAsync(TimeSpan.FromSeconds(random.Next(3, 12)), stop)
        )
            Deploy(Nodes[random.Next(Nodes.Length)], random.Next(2));
    }

    public IReadOnlyList<LineRun> ReadRuns() =>
        !File.Exists(RunLogPath)
            ? []
            :
            [
                .. File.ReadLines(RunLogPath)
                    .Select(line => line.Split(' '))
                    .Where(words => words.Length == 4)
                    .Select(words => new LineRun(words[0], words[1], words[2])),
            ];
}

/// <summary>One start of a crontab line.</summary>
/// <param name="File">The node whose crontab file supplied the run's variables.</param>
internal sealed record LineRun(string Execution, string Node, string File)
{
    public string Job => Execution.Split('.')[0];
}
