namespace Dcron.Core.Work;

/// <summary>The resources that an attempt's processes used.</summary>
/// <param name="Cpu">User and system time of the main process and its reaped descendants, in whole
/// milliseconds.</param>
/// <param name="PeakMemory">The highest observed resident memory, in bytes. Null if the attempt ended before it was
/// measured.</param>
public sealed record ResourceUsage(TimeSpan Cpu, long? PeakMemory);
