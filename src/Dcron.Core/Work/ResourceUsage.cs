namespace Dcron.Core.Work;

/// <summary>What the processes of an attempt used.</summary>
/// <param name="Cpu">User and system time of its first process and of all that were waited for, in whole milliseconds.</param>
/// <param name="PeakMemory">The most bytes that they were seen to hold in RAM; null: it ended before that could be seen.</param>
public sealed record ResourceUsage(TimeSpan Cpu, long? PeakMemory);
