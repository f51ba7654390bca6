using System.Collections.Immutable;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Protocol;

/// <summary>
/// Client to scheduler: a command, and who gives it. A message of its own, and no field of the command: a scheduler of a release that knows
/// no callers then drops it, and does not obey it without its limits.
/// </summary>
public sealed record OnBehalf(Caller Caller, JobCommand Command);

/// <summary>An api node to the keeper of tokens; answered by <see cref="TokensUpdate"/>.</summary>
/// <param name="Version">Of the copy that it goes by; 0: it has none.</param>
/// <param name="Used">Ids of the tokens that were shown to it since it last said so.</param>
public sealed record FollowTokens(long Version, ImmutableArray<string> Used);

/// <summary>The keeper of tokens to an api node.</summary>
/// <param name="Version">Grows with each change, and with each new keeper.</param>
/// <param name="All">Null: the node has them as they are.</param>
/// <param name="SharedKey">Random, and the same for all api nodes for as long as this keeper lives. It is never stored.</param>
public sealed record TokensUpdate(long Version, TokenEntry? All, ImmutableArray<byte> SharedKey);
