using Dcron.Core.Documents;
using Dcron.Runners.Attempts;
using Dcron.Runners.Http;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Connectors;

/// <summary>Sends an attempt through a connector, with headers that identify the attempt, and describes the
/// result.</summary>
internal sealed class ConnectorRunner(IConnector connector) : IWorkRunner
{
    private const int MaxReasonLength = 2000;

    // A client library can block while it closes, for example on a name lookup.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    public string Kind => connector.Kind;

    public async ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        var work = (ConnectorWork)run.Attempt.Work;
        // Validate again, because secrets have been substituted.
        foreach (var (name, value) in work.Headers())
            if (ConnectorRules.WhyInvalidHeader(work, name, value) is { } wrong)
                return RunEnd.Failed($"not sent: work.headers.{name} {wrong}");
        foreach (var (name, value) in HttpRequests.GetAttemptHeaders(run))
        {
            // Job names may contain any Unicode characters, but gRPC and NATS headers must be ASCII.
            var ascii = value.All(char.IsAscii) ? value : Uri.EscapeDataString(value);
            if (!work.Headers().Any(own => own.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
                work = work.With(ConnectorWork.Header + name, ascii);
        }

        try
        {
            if (work.FileFields().Any())
                work = await SetUpStep.RunAsync(run, () => WithFileContents(work, run), stop);
        }
        catch (CannotSendException fault)
        {
            return RunEnd.Failed($"not sent: {fault.Message}");
        }

        return await SendAsync(work, run, stop);
    }

    private static ConnectorWork WithFileContents(ConnectorWork work, Run run) =>
        work.FileFields()
            .Aggregate(work, (read, field) => read.WithFileContent(field, JobFile.FromField(work, field).Read(run)));

    private async Task<RunEnd> SendAsync(ConnectorWork work, Run run, CancellationToken stop)
    {
        try
        {
            var sending = Task.Run(
                () => connector.SendAsync(work, line => run.Output.Append(line + "\n"), stop),
                CancellationToken.None
            );
            if (!await sending.CompletesWithinGracePeriodAsync(CloseTimeout, run.Clock, stop).WaitAsync(run.KillToken))
                stop.ThrowIfCancellationRequested();
            return RunEnd.Succeeded(await sending);
        }
        catch (Exception) when (stop.IsCancellationRequested || run.KillToken.IsCancellationRequested)
        {
            return RunEnd.Failed("stopped before the server had confirmed");
        }
        catch (ConnectorException fault)
        {
            return CreateFailureResult(run, fault.Message, fault.Status);
        }
        catch (Exception fault)
            when (fault is TypeLoadException or FileNotFoundException or FileLoadException or BadImageFormatException)
        {
            return RunEnd.Failed(
                $"not sent: node {run.NodeName} cannot load a library ({fault.Message.Trim()}); {ConnectorFolder.InstallHint}"
            );
        }
        catch (Exception fault)
        {
            // The libraries' exception types are unknown here, but the innermost one has the cause.
            return CreateFailureResult(run, $"{work.Text("url")}: {HttpFailures.GetInnermostMessage(fault)}", null);
        }
    }

    // Reasons go into the journal and alerts. A long one moves to the output, because truncation could split a secret
    // and defeat masking.
    private static RunEnd CreateFailureResult(Run run, string reason, int? status)
    {
        if (reason.Length <= MaxReasonLength)
            return RunEnd.Failed(reason, status);
        run.Output.Append(reason + "\n");
        return RunEnd.Failed("not confirmed; the end of the output says why", status);
    }
}
