using Dcron.Actors.Protocol;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Callers and their tokens.
internal static partial class WireMapper
{
    public static partial Proto.TokenEntry ToProto(this TokenEntry model);

    public static partial TokenEntry ToCore(this Proto.TokenEntry proto);

    public static partial Proto.BeginSession ToProto(this TokenCommand.Begin model);

    public static partial TokenCommand.Begin ToCore(this Proto.BeginSession proto);

    public static partial Proto.AdoptToken ToProto(this TokenCommand.Adopt model);

    public static partial TokenCommand.Adopt ToCore(this Proto.AdoptToken proto);

    public static partial Proto.RevokeToken ToProto(this TokenCommand.Revoke model);

    public static partial TokenCommand.Revoke ToCore(this Proto.RevokeToken proto);

    public static partial Proto.ListTokens ToProto(this TokenCommand.List model);

    public static partial TokenCommand.List ToCore(this Proto.ListTokens proto);

    public static partial Proto.FollowTokens ToProto(this FollowTokens model);

    public static partial FollowTokens ToCore(this Proto.FollowTokens proto);

    public static partial Proto.TokensTold ToProto(this TokensUpdate model);

    public static partial TokensUpdate ToCore(this Proto.TokensTold proto);

    public static partial Proto.Caller ToProto(this Caller model);

    public static partial JobLabel ToCore(this Proto.CallerLabel proto);

    public static Proto.OnBehalf ToProto(OnBehalf asked)
    {
        var type = WireTable.ByType[asked.Command.GetType()];
        return new()
        {
            Caller = asked.Caller.ToProto(),
            Manifest = type.Manifest,
            Command = ByteString.CopyFrom(type.Serialize(asked.Command)),
        };
    }

    public static OnBehalf ToCore(Proto.OnBehalf asked) =>
        WireTable.ByManifest.TryGetValue(asked.Manifest, out var type) && type.Type.IsSubclassOf(typeof(JobCommand))
            ? new OnBehalf(ToCore(asked.Caller), (JobCommand)type.Deserialize(asked.Command.ToByteArray()))
            : throw UnknownKindError("Command", asked.Manifest);

    [MapNestedProperties(nameof(TokenCommand.Create.Wish))]
    public static partial Proto.CreateToken ToProto(this TokenCommand.Create model);

    public static TokenCommand.Create ToCore(Proto.CreateToken command) =>
        new(
            ToCore(command.By),
            command.Id,
            command.Hash,
            new TokenRequest(
                command.Name,
                RequireDefined((Role)command.Role),
                command.Labels.ToCoreItems(ToCore),
                command.HasLasts ? ToDuration(command.Lasts) : null
            )
        );

    public static partial Proto.TokenAnswer ToProto(this TokenAnswer model);

    public static TokenAnswer ToCore(this Proto.TokenAnswer answer) =>
        MapFieldsByName(answer) with
        {
            Refusal = answer.HasRefusal ? answer.Refusal : null,
        };

    [UserMapping(Default = false)]
    private static partial TokenAnswer MapFieldsByName(Proto.TokenAnswer proto);

    private static Caller ToCore(Proto.Caller? caller) =>
        MapFieldsByName(RequireNotNull(caller)) with
        {
            TokenId = caller.HasTokenId ? caller.TokenId : null,
            ExpiresAt = ToInstant(caller.HasExpiresAt, caller.ExpiresAt),
        };

    [UserMapping(Default = false)]
    private static partial Caller MapFieldsByName(Proto.Caller proto);

    private static AccessToken ToCore(Proto.AccessToken token) =>
        MapFieldsByName(token) with
        {
            ExpiresAt = ToInstant(token.HasExpiresAt, token.ExpiresAt),
            Parent = token.HasParent ? token.Parent : null,
            LastUsedAt = ToInstant(token.HasLastUsedAt, token.LastUsedAt),
            RevokedAt = ToInstant(token.HasRevokedAt, token.RevokedAt),
        };

    [UserMapping(Default = false)]
    private static partial AccessToken MapFieldsByName(Proto.AccessToken proto);

    private static int Convert(Role word) => (int)word;

    private static Role ToRole(int number) => RequireDefined((Role)number);

    private static int Convert(TokenUse word) => (int)word;

    private static TokenUse ToTokenUse(int number) => RequireDefined((TokenUse)number);

    private static int Convert(TokenFault word) => (int)word;

    private static TokenFault ToTokenFault(int number) => RequireDefined((TokenFault)number);

    private static int Convert(CallerKind word) => (int)word;

    private static CallerKind ToCallerKind(int number) => RequireDefined((CallerKind)number);
}
