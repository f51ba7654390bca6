using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>Callers and their tokens.</summary>
internal static class Tokens
{
    public static Proto.OnBehalf ToProto(OnBehalf asked)
    {
        var type = WireTable.ByType[asked.Command.GetType()];
        return new() { Caller = Write(asked.Caller), Manifest = type.Manifest, Command = ByteString.CopyFrom(type.Write(asked.Command)) };
    }

    public static OnBehalf ToCore(Proto.OnBehalf asked) =>
        WireTable.ByManifest.TryGetValue(asked.Manifest, out var type) && type.Type.IsSubclassOf(typeof(JobCommand))
            ? new OnBehalf(Read(asked.Caller), (JobCommand)type.Read(asked.Command.ToByteArray()))
            : throw Unknown("Command", asked.Manifest);

    public static Proto.TokenEntry ToProto(TokenEntry entry) => new() { Kept = { entry.Kept.Write(Write) }, Forgotten = { entry.Forgotten } };

    public static TokenEntry ToCore(Proto.TokenEntry entry) => new(entry.Kept.Read(Read), [.. entry.Forgotten]);

    public static Proto.CreateToken ToProto(TokenCommand.Create command)
    {
        var (by, id, hash, wish) = command;
        var proto = new Proto.CreateToken { By = Write(by), Id = id, Hash = hash, Name = wish.Name, Role = (int)wish.Role };
        proto.Labels.Add(wish.Labels.Write(Write));
        if (wish.Lasts is { } lasts) proto.Lasts = Millis(lasts);
        return proto;
    }

    public static TokenCommand.Create ToCore(Proto.CreateToken command) => new(
        Read(command.By),
        command.Id,
        command.Hash,
        new TokenRequest(command.Name, Known((Role)command.Role), command.Labels.Read(Read), command.HasLasts ? Duration(command.Lasts) : null));

    public static Proto.BeginSession ToProto(TokenCommand.Begin command) =>
        new() { By = Write(command.By), Id = command.Id, Hash = command.Hash, Use = (int)command.Use };

    public static TokenCommand.Begin ToCore(Proto.BeginSession command) => new(Read(command.By), command.Id, command.Hash, Known((TokenUse)command.Use));

    public static Proto.AdoptToken ToProto(TokenCommand.Adopt command) => new() { Id = command.Id, Hash = command.Hash };

    public static TokenCommand.Adopt ToCore(Proto.AdoptToken command) => new(command.Id, command.Hash);

    public static Proto.RevokeToken ToProto(TokenCommand.Revoke command) => new() { By = Write(command.By), Token = command.Token };

    public static TokenCommand.Revoke ToCore(Proto.RevokeToken command) => new(Read(command.By), command.Token);

    public static Proto.ListTokens ToProto(TokenCommand.List command) => new() { By = Write(command.By) };

    public static TokenCommand.List ToCore(Proto.ListTokens command) => new(Read(command.By));

    public static Proto.TokenAnswer ToProto(TokenAnswer answer)
    {
        var proto = new Proto.TokenAnswer { Tokens = { answer.Tokens.Write(Write) }, Fault = (int)answer.Fault, Unreached = { answer.Unreached } };
        if (answer.Refusal is { } refusal) proto.Refusal = refusal;
        return proto;
    }

    public static TokenAnswer ToCore(Proto.TokenAnswer answer) => new(answer.Tokens.Read(Read))
    {
        Fault = Known((TokenFault)answer.Fault),
        Refusal = answer.HasRefusal ? answer.Refusal : null,
        Unreached = [.. answer.Unreached],
    };

    public static Proto.FollowTokens ToProto(FollowTokens follow) => new() { Version = follow.Version, Used = { follow.Used } };

    public static FollowTokens ToCore(Proto.FollowTokens follow) => new(follow.Version, [.. follow.Used]);

    public static Proto.TokensTold ToProto(TokensUpdate told) =>
        new() { Version = told.Version, All = told.All is null ? null : ToProto(told.All), SharedKey = ByteString.CopyFrom(told.SharedKey.AsSpan()) };

    public static TokensUpdate ToCore(Proto.TokensTold told) => new(told.Version, told.All is null ? null : ToCore(told.All), [.. told.SharedKey.Span]);

    private static Proto.CallerLabel Write(JobLabel label) => new() { Name = label.Name, Value = label.Value };

    private static JobLabel Read(Proto.CallerLabel label) => new(label.Name, label.Value);

    private static Proto.Caller Write(Caller caller)
    {
        var proto = new Proto.Caller { Kind = (int)caller.Kind, Name = caller.Name, Role = (int)caller.Role, Subject = caller.Subject };
        proto.Labels.Add(caller.Labels.Write(Write));
        if (caller.TokenId is { } id) proto.TokenId = id;
        if (caller.ExpiresAt is { } end) proto.ExpiresAt = Millis(end);
        return proto;
    }

    private static Caller Read(Proto.Caller? caller)
    {
        Require(caller);
        return new Caller(Known((CallerKind)caller.Kind), caller.Name, Known((Role)caller.Role), caller.Labels.Read(Read))
        {
            Subject = caller.Subject,
            TokenId = caller.HasTokenId ? caller.TokenId : null,
            ExpiresAt = Instant(caller.HasExpiresAt, caller.ExpiresAt),
        };
    }

    private static Proto.AccessToken Write(AccessToken token)
    {
        var (id, use, hash, holder, maker, createdAt, expiresAt) = token;
        var proto = new Proto.AccessToken { Id = id, Use = (int)use, Hash = hash, Holder = Write(holder), Maker = maker, CreatedAt = Millis(createdAt) };
        if (expiresAt is { } end) proto.ExpiresAt = Millis(end);
        if (token.Parent is { } parent) proto.Parent = parent;
        if (token.LastUsedAt is { } used) proto.LastUsedAt = Millis(used);
        if (token.RevokedAt is { } revoked) proto.RevokedAt = Millis(revoked);
        return proto;
    }

    private static AccessToken Read(Proto.AccessToken token)
    {
        var end = Instant(token.HasExpiresAt, token.ExpiresAt);
        return new AccessToken(token.Id, Known((TokenUse)token.Use), token.Hash, Read(token.Holder), token.Maker, Instant(token.CreatedAt), end)
        {
            Parent = token.HasParent ? token.Parent : null,
            LastUsedAt = Instant(token.HasLastUsedAt, token.LastUsedAt),
            RevokedAt = Instant(token.HasRevokedAt, token.RevokedAt),
        };
    }
}
