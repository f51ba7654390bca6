using System.Runtime.Serialization;
using Akka.Serialization;

namespace Dcron.Actors.Wire;

/// <summary>Replaces an Akka serializer that would instantiate any type that a payload names, under the same
/// identifier. It refuses to write and to read, never inspects the payload, and never loads the named type.</summary>
public abstract class RefusingSerializer(ExtendedActorSystem system, int identifier, string replacedSerializerName)
    : SerializerWithStringManifest(system)
{
    public override int Identifier => identifier;

    public override string Manifest(object o) => throw CreateWriteException(o);

    public override byte[] ToBinary(object obj) => throw CreateWriteException(obj);

    // Remoting passes null for a payload without a manifest.
    public override object FromBinary(byte[] bytes, string? manifest) =>
        throw new SerializationException(
            $"A payload{(manifest is [_, ..] ? $" that names the type '{manifest}'" : "")} was refused: {replacedSerializerName} is turned off, only registered types are read."
        );

    private SerializationException CreateWriteException(object message) =>
        new(
            $"{message.GetType()} may not cross nodes or enter the journal: it is not registered, and {replacedSerializerName} is turned off."
        );
}

/// <summary>Replaces Newtonsoft JSON, Akka's fallback for unregistered types.</summary>
public sealed class JsonRefused : RefusingSerializer
{
    /// <param name="settings">Ignored. Akka passes the settings of the replaced serializer.</param>
    public JsonRefused(ExtendedActorSystem system, Config settings)
        : base(system, 1, "Newtonsoft JSON") { }
}

/// <summary>Replaces the serializer that creates Protobuf messages by class name.</summary>
public sealed class ProtobufByNameRefused(ExtendedActorSystem system)
    : RefusingSerializer(system, 2, "protobuf by class name");

/// <summary>Replaces the remote deployment serializer, which would let another node create any actor here.</summary>
public sealed class RemoteDeploymentRefused(ExtendedActorSystem system)
    : RefusingSerializer(system, 3, "remote deployment");
