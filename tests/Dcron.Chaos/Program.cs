using System.Runtime.InteropServices;
using Dcron.Chaos;
using Dcron.Chaos.Checker;
using Dcron.Chaos.Failover;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Rollback;

using var stop = new CancellationTokenSource();
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
if (args is ["takeover", .. var rest])
    return await FailoverCommand.RunAsync(rest, Log, stop.Token);
if (args is ["rollback", ..])
    return await RollbackCommand.RunAsync(args[1..], Log, stop.Token);

Options options;
try
{
    if (args is ["--help" or "-h"])
    {
        Console.WriteLine(Options.Usage);
        return 0;
    }

    options = Options.Parse(args, Faults.Kinds);
}
catch (FormatException e)
{
    Console.Error.WriteLine($"{e.Message}\n\n{Options.Usage}\n\n  faults: {string.Join(' ', Faults.Kinds)}");
    return 64;
}

Console.WriteLine($"chaos: seed {options.Seed}; again: {options.ReproductionCommand}");

await using var run = new Run(options, Log);
try
{
    var evidence = await run.ExecuteAsync(stop.Token);
    var violations = Verdict.FindViolations(evidence);
    Report.Write(Console.WriteLine, evidence, violations, run);
    Console.WriteLine($"again      {options.ReproductionCommand}");
    if (violations.Count > 0)
    {
        Console.WriteLine($"logs       {run.OutputDirectory}");
        return 1;
    }

    if (!options.KeepLogs)
        Directory.Delete(run.OutputDirectory, recursive: true);
    return 0;
}
catch (ClusterBrokenException e)
{
    Console.WriteLine(
        $"violation: {e.Message}\nagain      {options.ReproductionCommand}\nlogs       {run.OutputDirectory}"
    );
    return 1;
}
catch (OperationCanceledException) when (stop.IsCancellationRequested)
{
    Console.Error.WriteLine("chaos: stopped before its end");
    return 2;
}
catch (ChaosException e)
{
    Console.Error.WriteLine($"chaos could not run: {e.Message}\nlogs: {run.OutputDirectory}");
    return 2;
}
catch (Exception e)
{
    // Catch every exception, because an unhandled one would end the process without cleaning up the run.
    Console.Error.WriteLine($"chaos could not run, by a fault of its own: {e}\nlogs: {run.OutputDirectory}");
    return 2;
}

void Stop(PosixSignalContext context)
{
    context.Cancel = true;
    stop.Cancel();
}

static void Log(string line) => Console.WriteLine($"{TimeProvider.System.GetLocalNow():HH:mm:ss} {line}");
