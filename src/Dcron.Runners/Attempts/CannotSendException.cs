namespace Dcron.Runners.Attempts;

/// <summary>A request could not be sent. The message gives the cause for the user.</summary>
internal sealed class CannotSendException(string message, Exception? inner = null) : Exception(message, inner);
