using Dcron.Actors.Protocol;

namespace Dcron.Actors.Wire;

internal static partial class WireMapper
{
    public static partial Proto.StoreWitness ToProto(this StoreWitness model);

    public static partial StoreWitness ToCore(this Proto.StoreWitness proto);

    public static Proto.AcceptStore ToProto(this AcceptStore _) => new();

    public static AcceptStore ToCore(this Proto.AcceptStore _) => new();

    public static partial Proto.StoreAccepted ToProto(this StoreAccepted model);

    public static partial StoreAccepted ToCore(this Proto.StoreAccepted proto);

    public static partial StreamPosition ToCore(this Proto.StreamPosition proto);

    public static partial WitnessedChange ToCore(this Proto.WitnessedChange proto);
}
