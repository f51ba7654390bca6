using Dcron.Actors.Protocol;

namespace Dcron.Actors.History;

/// <summary>Replaces recorded output by a note, in any store. The records stay, so every due time is still accounted
/// for.</summary>
internal static class OutputDeletion
{
    // Steps are small, because writes of new results wait for each step.
    private const int ExecutionsPerStep = 25;

    public static async Task<OutputDeleted> DeleteNextPageAsync(
        IExecutionStore store,
        DeleteOutput asked,
        CancellationToken cancel
    )
    {
        var page = asked.Execution is null
            ? await store.ListAsync(asked.Job, asked.Cursor, ExecutionsPerStep, cancel)
            : null;
        var changed = 0;
        var records = new List<AttemptRecord>();
        foreach (var id in page?.Items.Select(execution => execution.Id) ?? [asked.Execution!.Value])
        {
            var recorded = (await store.FindAsync(id, cancel))?.Attempts ?? [];
            var attempts = recorded
                .Where(a =>
                    a.Output is not ("" or OutputNotes.DeletedNote) || Mask(a.ManualRunRequest) != a.ManualRunRequest
                )
                .ToList();
            if (attempts.Count > 0)
                changed++;
            foreach (var attempt in attempts)
                records.Add(
                    attempt with
                    {
                        Output = OutputNotes.DeletedNote,
                        TruncatedOutputBytes = 0,
                        ManualRunRequest = Mask(attempt.ManualRunRequest),
                    }
                );
        }

        if (records.Count > 0)
            await store.WriteAsync(records, [], cancel);
        return new OutputDeleted(changed, page?.Next);

        RunRequest? Mask(RunRequest? run) =>
            asked.MasksOverrides && run is not null
                ? run with
                {
                    Overrides = run.Overrides.WithAllValuesMasked(),
                }
                : run;
    }
}
