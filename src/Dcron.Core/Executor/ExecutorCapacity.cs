namespace Dcron.Core.Executor;

/// <summary>
/// An executor's slot limit, and the number of slots that an attempt must leave free. The reserve grows with the slots
/// that its job or HTTP host already holds, so hung work cannot fill the executor and starve other jobs.
/// </summary>
/// <param name="Reserve">The maximum number of slots that a job or a host must leave free.</param>
/// <param name="SoleJobMayUseAll">The reserve does not apply while a single job holds every slot in use.</param>
public sealed record ExecutorCapacity(int Limit, int Reserve, bool SoleJobMayUseAll)
{
    public const int DefaultLimit = 200;

    public const int DefaultRequestLimit = 2000;

    /// <summary>
    /// File descriptors reserved for the node itself: stores, API connections, and assemblies that load late.
    /// </summary>
    public const int ReservedFiles = 128;

    /// <summary>The pipes for stdin, stdout and stderr.</summary>
    public const int FilesPerAttempt = 3;

    /// <summary>A connection, and a name lookup or an output file.</summary>
    public const int FilesPerRequest = 2;

    public static readonly ExecutorCapacity Unlimited = new(int.MaxValue, 0, SoleJobMayUseAll: true);

    /// <summary>The open file limit of the process if it lowers <see cref="Limit"/>; otherwise null.</summary>
    public long? OpenFileLimit { get; init; }

    /// <summary>Separate slots for <see cref="SlotPool.Requests"/>, or null if all work shares one pool.</summary>
    public ExecutorCapacity? Requests { get; init; }

    /// <summary>The maximum number of <see cref="RecentStarts"/>, or null for no limit.</summary>
    public int? RecentLimit { get; init; }

    /// <summary>The descriptors that the attempts need when every slot is in use.</summary>
    public long RequiredFiles => FilesFor(Limit, Requests?.Limit ?? 0);

    public static long FilesFor(int commands, int requests) =>
        ((long)commands * FilesPerAttempt) + ((long)requests * FilesPerRequest);

    /// <param name="isConfigured">Whether the operator set <paramref name="maxRunning"/>. It then covers all work, and
    /// one job can use all of it.</param>
    /// <param name="reserved">The number of reserved slots, or null for a fifth of the limit.</param>
    /// <param name="files">Null if the open file limit is unknown or too high to matter.</param>
    public static ExecutorCapacity Create(int maxRunning, bool isConfigured, int? reserved, OpenFiles? files = null)
    {
        var spare = files is { } f ? f.Limit - f.Open - ReservedFiles : long.MaxValue;
        if (isConfigured)
            return CreatePool(maxRunning, spare / FilesPerAttempt);

        // If file descriptors are scarce, a third of them is kept for requests.
        var commands = CreatePool(maxRunning, (spare - (spare / 3)) / FilesPerAttempt);
        return commands with
        {
            Requests = CreatePool(DefaultRequestLimit, (spare - commands.RequiredFiles) / FilesPerRequest) with
            {
                RecentLimit = DefaultLimit,
            },
        };

        ExecutorCapacity CreatePool(int wanted, long affordable)
        {
            // One slot always remains, so that a node at its file limit fails attempts visibly rather than never
            // trying.
            var limit = (int)Math.Clamp(affordable, 1, wanted);
            var reserve = reserved is { } count ? (int)((long)count * limit / wanted) : limit / 5;
            return new ExecutorCapacity(
                limit,
                Math.Min(reserve, limit - 1),
                isConfigured && reserved is null && limit == wanted
            )
            {
                OpenFileLimit = limit < wanted ? files?.Limit : null,
            };
        }
    }

    /// <summary>Half the reserve is only for jobs that hold no slot yet.</summary>
    public int ReserveForJob(int held) => held == 0 ? 0 : Math.Min(Reserve, (Reserve / 2) + held);

    /// <summary>
    /// The additional slots that a host must leave free. A few requests are exempt, so that a burst of commands cannot
    /// lock a host out.
    /// </summary>
    public int ReserveForHost(int held) => held < Reserve / 10 ? 0 : ReserveForJob(held);
}

/// <summary>The open file limit of a process, and how many descriptors count against it.</summary>
public readonly record struct OpenFiles(long Limit, long Open);
