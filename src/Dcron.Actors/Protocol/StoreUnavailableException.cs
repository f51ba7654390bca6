namespace Dcron.Actors.Protocol;

/// <summary>A store cannot be opened, or an operation on it failed. The message names the file or server and a remedy,
/// and never contains a password.</summary>
public sealed class StoreUnavailableException(string message, Exception? inner = null) : Exception(message, inner);
