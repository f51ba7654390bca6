namespace Dcron.Chaos;

/// <summary>The chaos run cannot continue, for a reason other than a Dcron bug. The message says what to do.</summary>
internal sealed class ChaosException(string message, Exception? cause = null) : Exception(message, cause);
