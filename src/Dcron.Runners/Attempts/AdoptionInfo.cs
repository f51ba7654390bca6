namespace Dcron.Runners.Attempts;

/// <summary>What a shim needs so that the node's next process can adopt a command.</summary>
/// <param name="EncodedAttempt">The attempt as encoded by the executor. It is opaque to the shim.</param>
/// <param name="MaxNodeDowntime">The command must be stopped once its node has been down this long. Null lets it keep
/// running.</param>
public sealed record AdoptionInfo(byte[] EncodedAttempt, DateTimeOffset StartedAt, TimeSpan? MaxNodeDowntime);
