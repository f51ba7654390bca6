namespace Dcron.Chaos.Rollback;

/// <summary>The <c>rollback</c> subcommand, which checks store failovers that lose data.</summary>
internal static class RollbackCommand
{
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, Action<string> log, CancellationToken stop)
    {
        if (arguments is ["--help" or "-h"])
        {
            Console.WriteLine(RollbackOptions.Usage);
            return 0;
        }

        RollbackOptions options;
        try
        {
            options = RollbackOptions.Parse(arguments);
        }
        catch (FormatException e)
        {
            Console.Error.WriteLine($"{e.Message}\n\n{RollbackOptions.Usage}");
            return 64;
        }

        log($"seed {options.Seed}; logs are in {options.OutputDirectory}");
        if (Directory.Exists(options.OutputDirectory))
            Directory.Delete(options.OutputDirectory, recursive: true);
        foreach (var plan in StoreFailover.Plan(options).GroupBy(failover => failover.Store))
        {
            await using var run = new RollbackRun(options, plan.Key, log);
            if (await CheckAsync(run, plan, stop) is not 0 and var exitCode)
                return exitCode;
        }
        return 0;
    }

    private static async Task<int> CheckAsync(RollbackRun run, IEnumerable<StoreFailover> plan, CancellationToken stop)
    {
        List<string> violations = [];
        var isAborted = false;
        try
        {
            await run.ExecuteAsync(plan, stop);
        }
        catch (ClusterBrokenException e)
        {
            violations.Add(e.Message);
        }
        catch (Exception e)
        {
            // Catch every exception, because an unhandled one would end the process without cleaning up the run.
            isAborted = true;
            var reason = e is ChaosException || stop.IsCancellationRequested ? e.Message : e.ToString();
            Console.Error.WriteLine($"The run did not finish: {reason}");
        }

        violations.AddRange(run.FindViolations());
        violations.ForEach(violation => Console.WriteLine($"violation: {violation}"));
        Console.WriteLine($"{run.Summarize()}, {violations.Count} violations");
        if (violations.Count > 0)
            return 1;
        return isAborted ? 2 : 0;
    }
}
