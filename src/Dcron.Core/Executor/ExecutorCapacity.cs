namespace Dcron.Core.Executor;

/// <summary>
/// An executor's slot limit, and the number of slots that an attempt must leave free. The reserve grows with the slots
/// that its job or HTTP host already holds, so hung work cannot fill the executor and starve other jobs.
/// </summary>
/// <param name="MaxReservedSlots">The maximum number of slots that a job or a host must leave free.</param>
/// <param name="SingleJobMayUseAllSlots">The reserve does not apply while a single job holds every slot in use.</param>
public sealed record ExecutorCapacity(int SlotLimit, int MaxReservedSlots, bool SingleJobMayUseAllSlots)
{
    public const int DefaultSlotLimit = 200;

    public const int DefaultRequestSlotLimit = 2000;

    /// <summary>A burst to one host cannot use the reserve, so this lets it have 2,000 requests open.</summary>
    public const int RequestSlotLimitOfNewNodes = 2500;

    public const int DefaultRequestRate = 2000;

    /// <summary>The <see cref="RequestRate"/> of a new node. The CPU, not this limit, then sets the pace of a
    /// burst.</summary>
    public const int RequestRateOfNewNodes = 20_000;

    /// <summary>File descriptors reserved for the node itself: stores, API connections, and assemblies that load
    /// late.</summary>
    public const int ReservedFileDescriptors = 128;

    /// <summary>The pipes for stdin, stdout and stderr.</summary>
    public const int FileDescriptorsPerCommand = 3;

    /// <summary>A request needs one descriptor for its connection, and one for a DNS lookup or an output
    /// file.</summary>
    public const int FileDescriptorsPerRequest = 2;

    public static readonly ExecutorCapacity Unlimited = new(int.MaxValue, 0, SingleJobMayUseAllSlots: true);

    /// <summary>The open file limit of the process if it lowers <see cref="SlotLimit"/>; otherwise null.</summary>
    public long? OpenFileLimit { get; init; }

    /// <summary>Separate slots for <see cref="SlotPool.Requests"/>, or null if all work shares one pool.</summary>
    public ExecutorCapacity? RequestPoolCapacity { get; init; }

    /// <summary>The maximum number of <see cref="RecentStarts"/>, or null for no limit.</summary>
    public int? MaxRecentStarts { get; init; }

    /// <summary>The starts per second that <see cref="MaxRecentStarts"/> allows if all responses are slow.</summary>
    public int RequestRate { get; init; } = DefaultRequestRate;

    public TimeSpan RecentStartWindow => TimeSpan.FromSeconds(DefaultSlotLimit) / RequestRate;

    /// <summary>The descriptors that the attempts need when every slot is in use.</summary>
    public long RequiredFileDescriptors => CountRequiredFileDescriptors(SlotLimit, RequestPoolCapacity?.SlotLimit ?? 0);

    public static long CountRequiredFileDescriptors(int commands, int requests) =>
        ((long)commands * FileDescriptorsPerCommand) + ((long)requests * FileDescriptorsPerRequest);

    /// <param name="isConfigured">Whether the operator set <paramref name="maxRunning"/>. It then covers all work, and
    /// one job can use all of it.</param>
    /// <param name="reserved">The number of reserved slots, or null for a fifth of the limit.</param>
    /// <param name="files">Null if the open file limit is unknown or too high to matter.</param>
    public static ExecutorCapacity Create(
        int maxRunning,
        bool isConfigured,
        int? reserved,
        OpenFiles? files = null,
        int requestRate = DefaultRequestRate,
        int requestSlots = DefaultRequestSlotLimit
    )
    {
        var spare = files is { } f ? f.Limit - f.OpenCount - ReservedFileDescriptors : long.MaxValue;
        if (isConfigured)
            return CreatePool(maxRunning, spare / FileDescriptorsPerCommand);

        // If file descriptors are scarce, a third of them is kept for requests.
        var commands = CreatePool(maxRunning, (spare - (spare / 3)) / FileDescriptorsPerCommand);
        var spareForRequests = spare - commands.RequiredFileDescriptors;
        var requests = CreatePool(requestSlots, spareForRequests / FileDescriptorsPerRequest);
        return commands with
        {
            RequestPoolCapacity = requests with { MaxRecentStarts = DefaultSlotLimit, RequestRate = requestRate },
        };

        ExecutorCapacity CreatePool(int wanted, long affordable)
        {
            // One slot always remains, so that a node at its file limit fails attempts visibly rather than never
            // trying.
            var limit = (int)Math.Clamp(affordable, 1, wanted);
            var reserve = reserved is { } count ? (int)((long)count * limit / wanted) : limit / 5;
            var singleJobMayUseAll = isConfigured && reserved is null && limit == wanted;
            return new ExecutorCapacity(limit, Math.Min(reserve, limit - 1), singleJobMayUseAll)
            {
                OpenFileLimit = limit < wanted ? files?.Limit : null,
            };
        }
    }

    /// <summary>The number of slots that a job must leave free, given the number it already holds. Half of the reserve
    /// is available only to jobs that hold no slot yet.</summary>
    public int GetSlotsJobMustLeaveFree(int held) =>
        held == 0 ? 0 : Math.Min(MaxReservedSlots, (MaxReservedSlots / 2) + held);

    /// <summary>The additional slots that requests to one host must leave free. The host's first few requests are
    /// exempt, so that a burst of commands cannot block all requests to it.</summary>
    public int GetSlotsHostMustLeaveFree(int held) => held < MaxReservedSlots / 10 ? 0 : GetSlotsJobMustLeaveFree(held);
}

/// <summary>The open file limit of a process, and how many descriptors count against it.</summary>
public readonly record struct OpenFiles(long Limit, long OpenCount);
