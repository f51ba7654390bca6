namespace Dcron.Runners.Policy;

/// <summary>The node's policy forbids an attempt. The message names the setting and the forbidden action.</summary>
internal sealed class NotAllowedException(string message) : Exception(message);
