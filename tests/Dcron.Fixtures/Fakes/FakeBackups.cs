using Dcron.Actors.Backups;

namespace Dcron.Fixtures;

/// <summary>Backs up and restores an empty cluster.</summary>
internal sealed class FakeBackups(TimeProvider clock) : IBackups
{
    public Task<BackupFile> CreateAsync(CancellationToken cancel) =>
        Task.FromResult(BackupFile.Create(clock.GetUtcNow(), default, []));

    public Task<Restored> RestoreAsync(BackupFile backup, RestoreRequest wish, CancellationToken cancel) =>
        Task.FromResult(new Restored(default, []));
}
