namespace Dcron.Actors.Protocol;

/// <summary>Client to scheduler: a command with its caller. The caller is in a wrapper rather than a field, so that an
/// older scheduler drops the message instead of running the command without authorization checks.</summary>
public sealed record OnBehalf(Caller Caller, JobCommand Command);

/// <summary>API node to the token actor. Answered by <see cref="TokensUpdate"/>.</summary>
/// <param name="Version">Version of the node's copy, or 0 if it has none.</param>
/// <param name="Used">IDs of the tokens presented to the node since its last request.</param>
public sealed record FollowTokens(long Version, ImmutableArray<string> Used);

/// <summary>Token actor to an API node.</summary>
/// <param name="Version">Increases with each change and with each new token actor.</param>
/// <param name="All">Null if the node's copy is up to date.</param>
/// <param name="SharedKey">A random key that all API nodes share for the lifetime of the token actor. It is never
/// stored.</param>
public sealed record TokensUpdate(long Version, TokenEntry? All, ImmutableArray<byte> SharedKey);
