using Akka.Serialization;

namespace Dcron.Actors.Wire;

/// <summary>Serializes only the types of <see cref="WireTable"/>, for remoting, the journal and snapshots. Any failure
/// throws a <see cref="SerializationException"/> that names the type or manifest.</summary>
public sealed class DcronSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int SerializerId = 4707;

    public override int Identifier => SerializerId;

    public override string Manifest(object o) => GetWireType(o).Manifest;

    public override byte[] ToBinary(object obj)
    {
        var row = GetWireType(obj);
        try
        {
            return row.Serialize(obj);
        }
        catch (Exception e) when (e is not SerializationException)
        {
            throw new SerializationException($"{row.Type.Name} cannot be written: {e.Message}", e);
        }
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (!WireTable.ByManifest.TryGetValue(manifest, out var row))
            throw new SerializationException(
                $"Manifest '{manifest}' is not known to this version of Dcron: it comes from a newer node or from another program."
            );
        try
        {
            return row.Deserialize(bytes);
        }
        catch (Exception e)
        {
            var what = $"{row.Type.Name} (manifest '{manifest}', {bytes.Length} bytes)";
            throw new SerializationException($"{what} cannot be read: {e.Message}", e);
        }
    }

    private static WireType GetWireType(object message) =>
        WireTable.ByType.TryGetValue(message.GetType(), out var row)
            ? row
            : throw new SerializationException(
                $"{message.GetType()} may not cross nodes or enter the journal: it has no row in {nameof(WireTable)}."
            );
}
