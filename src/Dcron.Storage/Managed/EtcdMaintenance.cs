using System.Security.Cryptography;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Etcdserverpb;
using Grpc.Core;
using ILogger = Serilog.ILogger;

namespace Dcron.Storage.Managed;

/// <summary>Routine etcd maintenance: daily snapshots, defragmentation and disk space checks.</summary>
public sealed class EtcdMaintenance(ManagedEtcdSettings settings, long quotaBytes, EtcdAdmin admin, ILogger log)
{
    private static readonly TimeSpan OperationTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Returns the snapshot files, oldest first.</summary>
    public static string[] ListSnapshots(StoreFolder folder) =>
        Directory.Exists(folder.SnapshotsDirectory)
            ? [.. Directory.GetFiles(folder.SnapshotsDirectory, "????-??-??.db").Order(StringComparer.Ordinal)]
            : [];

    /// <summary>Defragmentation blocks a member, so members take turns in ten-minute windows. A lock would not work,
    /// because a full store rejects writes.</summary>
    public static bool IsDefragmentationWindow(int member, int members, DateTimeOffset now)
    {
        var minute = now.ToUnixTimeSeconds() / 60;
        return members == 1 || (minute / 10 % members == member && minute % 10 < 5);
    }

    /// <summary>Null if the disk has enough free space.</summary>
    public string? GetDiskWarning()
    {
        var disk = new DriveInfo(settings.Folder.Root);
        return disk.AvailableFreeSpace < Math.Min(disk.TotalSize / 10, 2 * quotaBytes)
            ? $"The disk of {settings.Folder.Root} is more than 90% full, and etcd exits when it fills up. Free up space."
            : null;
    }

    /// <summary>Takes today's snapshot unless it exists. Learners cannot serve snapshots, so their nodes fetch one from
    /// a voter.</summary>
    public async Task TakeDailySnapshotAsync(
        IReadOnlyList<StoreMember> members,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var file = Path.Combine(settings.Folder.SnapshotsDirectory, $"{now.UtcDateTime:yyyy-MM-dd}.db");
        var source = members
            .Where(m => m is { IsVoter: true, IsHealthy: true })
            .MaxBy(m => m.ClientUrl == settings.ClientUrl);
        if (settings.SnapshotsToKeep == 0 || source is null || File.Exists(file))
            return;

        PrivateFile.CreateFolder(settings.Folder.SnapshotsDirectory);
        var size = (await admin.GetStatusAsync(source.ClientUrl!, cancel))?.DbSize;
        if (new DriveInfo(settings.Folder.SnapshotsDirectory).AvailableFreeSpace < 2 * size)
            throw new IOException("not enough free disk space for a snapshot");
        var part = Path.Combine(settings.Folder.SnapshotsDirectory, "part");
        try
        {
            await using var download = StoreFolder.CreatePrivateFile(part);
            await DownloadSnapshotAsync(source.ClientUrl!, download, cancel);
            AtomicFile.Commit(download, part, file);
        }
        finally
        {
            File.Delete(part);
        }

        foreach (var old in ListSnapshots(settings.Folder).Where(f => f != file).SkipLast(settings.SnapshotsToKeep - 1))
            File.Delete(old);
        log.Information("Saved a store snapshot to {File:l}", file);
    }

    /// <summary>etcd's quota applies to the file size, which only defragmentation reduces. The NOSPACE alarm must also
    /// be cleared explicitly.</summary>
    public async Task DefragmentAsync(IReadOnlyList<StoreMember> members, DateTimeOffset now, CancellationToken cancel)
    {
        var voters = members.Where(m => m.IsVoter).ToList();
        var place = voters.FindIndex(m => m.ClientUrl == settings.ClientUrl);
        if (place < 0 || await admin.GetStatusAsync(settings.ClientUrl, cancel) is not { } status)
            return;

        var own = admin.GetMaintenanceClient(settings.ClientUrl);
        var options = EtcdAdmin.CreateCallOptions(OperationTimeout, cancel);
        var alarmed = status.Errors.Any(e => e.Contains("NOSPACE", StringComparison.Ordinal));
        var size = status.DbSize;
        var isDue =
            status.DbSizeInUse < size / 2
            && voters.TrueForAll(m => m.IsHealthy)
            && IsDefragmentationWindow(place, voters.Count, now);
        // During a NOSPACE alarm, defragment regardless of the in-use size. etcd updates that size only on writes,
        // which the alarm blocks.
        if (size > quotaBytes / 2 && (alarmed || isDue))
        {
            await own.DefragmentAsync(new DefragmentRequest(), options);
            size = (await own.StatusAsync(new StatusRequest(), options)).DbSize;
            log.Information("Defragmented the store's database; reclaimed {Free} MiB", (status.DbSize - size) >> 20);
        }

        if (!alarmed || size > quotaBytes * 0.8)
            return;
        // Clear other members' alarms too, since they may be gone. A member that is still full raises its alarm again.
        var alarms = (await own.AlarmAsync(new AlarmRequest(), options)).Alarms;
        foreach (var alarm in alarms.Where(a => a.Alarm == AlarmType.Nospace))
        {
            var request = new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = alarm.MemberID,
                Alarm = alarm.Alarm,
            };
            await own.AlarmAsync(request, options);
        }
    }

    // The stream's last message is the SHA-256 hash of the preceding data.
    private async Task DownloadSnapshotAsync(string url, FileStream file, CancellationToken cancel)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var client = admin.GetMaintenanceClient(url);
        using var call = client.Snapshot(new SnapshotRequest(), EtcdAdmin.CreateCallOptions(OperationTimeout, cancel));
        var last = ReadOnlyMemory<byte>.Empty;
        await foreach (var part in call.ResponseStream.ReadAllAsync(cancel))
        {
            hash.AppendData(last.Span);
            await file.WriteAsync(last = part.Blob.Memory, cancel);
        }

        if (!last.Span.SequenceEqual(hash.GetCurrentHash()))
            throw new IOException($"the snapshot from {url} failed its checksum");
    }
}
