namespace Dcron.Runners.Platform;

/// <summary>A process could not be started. The message gives the cause for the user.</summary>
internal sealed class CannotStartException(string message, Exception? inner = null) : Exception(message, inner);
