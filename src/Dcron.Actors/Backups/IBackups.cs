namespace Dcron.Actors.Backups;

/// <summary>Backs up and restores a running cluster. Calls throw <see cref="BackupRefusedException"/>, or fail if no
/// scheduler is available.</summary>
public interface IBackups
{
    Task<BackupFile> CreateAsync(CancellationToken cancel);

    /// <exception cref="InvalidDataException">A page cannot be read; nothing was changed.</exception>
    Task<Restored> RestoreAsync(BackupFile backup, RestoreRequest wish, CancellationToken cancel);
}

/// <param name="CatchUpMissedRuns">Whether runs due since the backup follow each job's misfire policy instead of being
/// skipped.</param>
/// <param name="DryRun">Validates the file and the cluster without changing anything.</param>
public sealed record RestoreRequest(bool CatchUpMissedRuns, bool KeepJobsPaused, bool DryRun);

/// <param name="Notes">Warnings and follow-up steps for the operator.</param>
public sealed record Restored(BackupContents Contents, IReadOnlyList<string> Notes);

/// <summary>The cluster's state prevents the backup or restore. The message gives the remedy.</summary>
public sealed class BackupRefusedException(string message) : Exception(message);
