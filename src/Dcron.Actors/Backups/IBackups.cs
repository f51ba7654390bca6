using Dcron.Core.Backups;

namespace Dcron.Actors.Backups;

/// <summary>Backups of a running cluster. A call may end in a <see cref="BackupRefusedException"/>, or without a scheduler.</summary>
public interface IBackups
{
    Task<BackupFile> CreateAsync(CancellationToken cancel);

    /// <exception cref="InvalidDataException">A page cannot be read; nothing was changed.</exception>
    Task<Restored> RestoreAsync(BackupFile backup, RestoreRequest wish, CancellationToken cancel);
}

/// <param name="CatchUp">What was due since the backup runs as each job's misfire policy says.</param>
/// <param name="Paused">All jobs stay paused afterwards.</param>
/// <param name="DryRun">File and cluster are checked, and nothing changes.</param>
public sealed record RestoreRequest(bool CatchUp, bool Paused, bool DryRun);

/// <param name="Notes">What whoever restores has to know, in sentences.</param>
public sealed record Restored(BackupContents Contents, IReadOnlyList<string> Notes);

/// <summary>The cluster's state forbids it. The message says what to do.</summary>
public sealed class BackupRefusedException(string message) : Exception(message);
