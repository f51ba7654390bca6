using System.Security.Cryptography;
using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.Alerts;

/// <summary>Silences and acknowledgements. A label-restricted caller affects only the alerts of their own
/// jobs.</summary>
public sealed class SilenceService(CallerContext access, IAlertClient alerts, GuardedClient client)
{
    public async Task<ImmutableArray<Silence>> ListAsync(CancellationToken cancel) =>
        (await GetAlertStatusAsync(access.RequirePermission(Right.See), cancel)).Silences;

    /// <param name="request">Its id and creation time are ignored.</param>
    public async Task<Silence> AddAsync(Silence request, CancellationToken cancel)
    {
        var id = RandomNumberGenerator.GetHexString(12, lowercase: true);
        var change = new Change("silence.create", $"silence/{id}");
        var caller = access.RequirePermission(Right.Operate, change);
        var note = access.WithCallerAsAuthor(new OperatorNote(request.Reason, request.By, request.Until));
        var silence = request with
        {
            Id = id,
            CreatedAt = DateTimeOffset.FromUnixTimeMilliseconds(access.Now.ToUnixTimeMilliseconds()),
            By = note.Author,
        };
        RefusalException.ThrowIfAny(silence.Validate());
        var conflicts = silence.Labels.Any(label => caller.Labels.Any(own => own.Name == label.Name && own != label));
        if (caller.IsLimitedToLabels && (!silence.Nodes.IsEmpty || conflicts))
            throw access.RecordDenial(
                change,
                $"You may silence only jobs with the labels {string.Join(", ", caller.Labels)}."
            );
        silence = silence with { Labels = [.. silence.Labels.Union(caller.Labels)], Subject = caller.Subject };

        var detail =
            $"{silence.DescribeFilters()}; until {Instants.Format(silence.Until)}{(silence.Reason.Length > 0 ? "; " : "")}{silence.Reason}";
        var limitReached = caller.IsLimitedToLabels
            ? $"Your label scope has used its share of the {Silence.MaxActiveSilences} silences, or none is left."
            : $"There are already {Silence.MaxActiveSilences} silences.";
        return await access.RunAuthorizedChangeAsync(
            Right.Operate,
            change with
            {
                Command = detail,
            },
            SendAsync,
            cancel
        );

        async Task<Silence> SendAsync()
        {
            var answer = await SendIfSupportedAsync(caller, new AddSilence(silence) { Scope = caller.Labels }, cancel);
            var refusal = $"{limitReached} Delete some, or use one with a wildcard or a label.";
            return answer.Silences.FirstOrDefault() ?? throw new RefusalException(ProblemKind.ClusterRefused, refusal);
        }
    }

    public async Task<Silence> RemoveAsync(string id, CancellationToken cancel)
    {
        var change = new Change("silence.delete", $"silence/{Excerpt.TruncateForErrorMessage(id)}");
        var caller = access.RequirePermission(Right.Operate, change);
        var notFound = new RefusalException(
            ProblemKind.SilenceNotFound,
            $"Silence '{Excerpt.TruncateForErrorMessage(id)}' not found. It may have expired; see 'dcron alert silence list'."
        );
        var all = caller.IsLimitedToLabels
            ? (await alerts.AskAsync(new ShowAlerts([], "", "", Limit: 0), cancel)).Silences
            : [];
        if (all.Any(silence => silence.Id == id && !silence.IsLimitedToLabels(caller.Labels)))
        {
            RecordOutOfScopeDenial(caller, change);
            throw notFound;
        }

        var remove = new RemoveSilence(caller.Labels, Excerpt.TruncateForErrorMessage(id));
        return await access.RunAuthorizedChangeAsync(Right.Operate, change, SendAsync, cancel);

        async Task<Silence> SendAsync() =>
            (await SendIfSupportedAsync(caller, remove, cancel)).Silences.FirstOrDefault() ?? throw notFound;
    }

    /// <summary>Returns the firing alerts of the job or node. A null note removes the acknowledgement.</summary>
    public async Task<ImmutableArray<Alert>> AcknowledgeAsync(
        string subject,
        bool isNode,
        OperatorNote? note,
        CancellationToken cancel,
        bool closes = false
    )
    {
        if (!isNode && !JobId.TryParse(subject, out _))
            throw RefusalException.ValidationFailed(
                new Problem("job", $"must be a job name: {JobId.NamingRule}", "backup")
            );
        var thing = isNode ? $"node/{Excerpt.TruncateForErrorMessage(subject)}" : $"job/{subject}";
        var action = closes ? "alert.close" : "alert.acknowledge";
        var change = new Change(note is null ? "alert.unacknowledge" : action, thing, note?.Reason);
        var caller = access.RequirePermission(Right.Operate, change);
        if (caller.IsLimitedToLabels && isNode)
            RecordOutOfScopeDenial(caller, change);
        if (
            caller.IsLimitedToLabels
            && (isNode || await client.FindJobForChangeAsync(JobId.Parse(subject), change.Action, cancel) is null)
        )
            return [];
        var given = note is null
            ? null
            : new Acknowledgement(access.Now, access.WithCallerAsAuthor(note).Author, note.Reason);
        var filter = Excerpt.TakeAndAppendEllipsis(subject, Silence.MaxFilterLength);
        var asked = new AcknowledgeAlerts(caller.Labels, filter, isNode, given) { Closes = closes };
        var send = () => SendIfSupportedAsync(caller, asked, cancel);
        var answer = await access.RunAuthorizedChangeAsync(Right.Operate, change, send, cancel);
        return caller.IsLimitedToLabels ? [.. answer.Open.Select(AlertService.RedactOtherJobNames)] : answer.Open;
    }

    // Only the audit log shows the denial. The response does not reveal that the resource exists.
    private void RecordOutOfScopeDenial(Caller caller, Change change) =>
        _ = access.RecordDenial(
            change,
            $"'{caller.Name}' has the role {caller.RoleDescription}, and this is outside that label scope."
        );

    private Task<AlertsShown> GetAlertStatusAsync(Caller caller, CancellationToken cancel) =>
        alerts.AskAsync(new ShowAlerts(caller.Labels, "", "", Limit: 0), cancel);

    // Checks for support first: an earlier release would not reply at all, which looks like an outage.
    private async Task<AlertsShown> SendIfSupportedAsync(
        Caller caller,
        AlertQuestion question,
        CancellationToken cancel
    ) =>
        await GetAlertStatusAsync(caller, cancel) is { SupportsSilences: true } status
        && (status.SupportsClosing || question is not AcknowledgeAlerts { Closes: true })
            ? await alerts.AskAsync(question, cancel)
            : throw new RefusalException(
                ProblemKind.ClusterRefused,
                "The active scheduler runs a release without this action. Upgrade the scheduler nodes first."
            );
}
