using System.Collections.Immutable;

namespace Dcron.Actors.Protocol;

/// <summary>No scheduler (or no history) answered in time. Whether a command was carried out is not known; repeating it is safe.</summary>
public sealed class SchedulerUnavailableException(string message, Exception? inner = null) : Exception(message, inner);
