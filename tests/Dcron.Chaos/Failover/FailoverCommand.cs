namespace Dcron.Chaos.Failover;

/// <summary>The <c>takeover</c> subcommand, which measures failovers.</summary>
internal static class FailoverCommand
{
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, Action<string> log, CancellationToken stop)
    {
        if (arguments is ["--help" or "-h"])
        {
            Console.WriteLine(FailoverOptions.Usage);
            return 0;
        }

        try
        {
            return await MeasureAsync(FailoverOptions.Parse(arguments), log, stop);
        }
        catch (FormatException e)
        {
            Console.Error.WriteLine($"{e.Message}\n\n{FailoverOptions.Usage}");
            return 64;
        }
    }

    private static async Task<int> MeasureAsync(FailoverOptions options, Action<string> log, CancellationToken stop)
    {
        await using var run = new FailoverRun(options, log);
        string? failure = null;
        try
        {
            await run.ExecuteAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            failure = "stopped before its end";
        }
        catch (ChaosException e)
        {
            failure = e.Message;
        }
        catch (Exception e)
        {
            // Catch every exception, because an unhandled one would end the process without cleaning up the run.
            failure = $"a fault of its own: {e}";
        }

        FailoverReport.Write(Console.WriteLine, run.Rounds, run.Cores);
        Console.WriteLine($"rounds and logs are in {run.OutputDirectory}");
        if (failure is not null)
            Console.Error.WriteLine($"takeover was not measured to the end: {failure}");
        if (run.Rounds.Any(r => r.Violations.Count > 0))
            return 1;
        return failure is null ? 0 : 2;
    }
}
