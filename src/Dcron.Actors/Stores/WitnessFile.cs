using Dcron.Actors.Wire;

namespace Dcron.Actors.Stores;

/// <summary>Keeps a node's <see cref="StoreWitness"/> in its data directory: a checksum, a length and the message.
/// It is overwritten in place and never flushed. A power cut leaves it older or invalid, and neither suggests a
/// rollback.</summary>
public sealed class WitnessFile(string path, ILoggingAdapter log) : IDisposable
{
    private const int ChecksumBytes = sizeof(uint),
        HeaderBytes = ChecksumBytes + sizeof(int);

    private Microsoft.Win32.SafeHandles.SafeFileHandle? handle;
    private bool hasWarned;

    private static WireType Format => WireTable.ByType[typeof(StoreWitness)];

    public static string GetPath(string dataDir, string node) => Path.Combine(dataDir, $"{node}.store");

    /// <summary>Null if the file is missing or invalid.</summary>
    public static StoreWitness? Read(string path)
    {
        if (!File.Exists(path))
            return null;
        try
        {
            using var file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var reader = new BinaryReader(file);
            var checksum = reader.ReadUInt32();
            var message = reader.ReadBytes((int)Math.Clamp(reader.ReadInt32(), 0, file.Length));
            return GetChecksum(message) == checksum ? (StoreWitness)Format.Deserialize(message) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Write(StoreWitness witness)
    {
        byte[] bytes = [.. new byte[HeaderBytes], .. Format.Serialize(witness)];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, GetChecksum(bytes.AsSpan(HeaderBytes)));
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(ChecksumBytes), bytes.Length - HeaderBytes);
        try
        {
            if (handle is null)
                PrivateFile.CreateIfMissing(path);
            handle ??= File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            RandomAccess.Write(handle, bytes, fileOffset: 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!hasWarned)
                log.Warning(
                    "Cannot write {0}, so this node may miss a store rollback after its restart. Check the disk: {1}",
                    path,
                    e.Message
                );
            hasWarned = true;
        }
    }

    public void Dispose() => handle?.Dispose();

    private static uint GetChecksum(ReadOnlySpan<byte> message)
    {
        var checksum = uint.MaxValue;
        foreach (var value in message)
            checksum = System.Numerics.BitOperations.Crc32C(checksum, value);
        return checksum;
    }
}
