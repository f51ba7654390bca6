namespace Dcron.Runners.Policy;

/// <summary>The node's settings forbid an attempt; the message names the setting and what it does not allow.</summary>
internal sealed class NotAllowedException(string message) : Exception(message);
