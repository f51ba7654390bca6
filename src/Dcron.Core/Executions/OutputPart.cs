namespace Dcron.Core.Executions;

/// <summary>A contiguous part of an attempt's output.</summary>
/// <param name="Offset">The byte offset of this part in the attempt's output.</param>
/// <param name="Text">Whole characters only. Non-text bytes are shown as in recorded output.</param>
/// <param name="Next">The offset from which to request the next part.</param>
/// <param name="Skipped">The number of bytes directly before this part that were not kept.</param>
public sealed record OutputPart(long Offset, string Text, long Next, long Skipped);
