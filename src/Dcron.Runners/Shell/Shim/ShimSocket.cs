using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Shim;

/// <summary>The socket on which a shim waits for the next process of its node. Its name identifies the shim's
/// process.</summary>
internal sealed record ShimSocket(string Folder, ProcessIdentity ShimProcess)
{
    private const string Extension = ".sock";

    // sun_path holds 108 bytes on Linux and 104 on macOS.
    private const int MaxPathBytes = 100;

    public string Path => System.IO.Path.Combine(Folder, FileName);

    private string FileName =>
        string.Create(CultureInfo.InvariantCulture, $"{ShimProcess.Pid}-{ShimProcess.StartTicks}{Extension}");

    public static IReadOnlyList<ShimSocket> FindAll(string folder)
    {
        if (!Directory.Exists(folder))
            return [];
        var sockets =
            from file in Directory.EnumerateFiles(folder, "*" + Extension)
            let parts = System.IO.Path.GetFileNameWithoutExtension(file).Split('-')
            where parts.Length == 2 && int.TryParse(parts[0], out _) && long.TryParse(parts[1], out _)
            let pid = int.Parse(parts[0], CultureInfo.InvariantCulture)
            select new ShimSocket(folder, new(pid, long.Parse(parts[1], CultureInfo.InvariantCulture)));
        return [.. sockets];
    }

    /// <summary>Whether the peer runs as this process's user. Outside Linux, only the directory's mode restricts
    /// access.</summary>
    public static bool IsSameUser(Socket connected) =>
        !OperatingSystem.IsLinux() || PeerCredentials.GetUserId(connected) == LibC.geteuid();

    [UnsupportedOSPlatform("windows")]
    public Socket Listen()
    {
        const UnixFileMode ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Directory.CreateDirectory(Folder, ownerOnly);
        File.SetUnixFileMode(Folder, ownerOnly);
        return CreateSocket(
            (socket, address) =>
            {
                socket.Bind(address);
                socket.Listen();
            }
        );
    }

    /// <summary>Returns null, and removes the socket file, if the shim has exited.</summary>
    public Socket? Connect()
    {
        try
        {
            return CreateSocket((socket, address) => socket.Connect(address));
        }
        catch (SocketException refused)
            when (refused.SocketErrorCode == SocketError.ConnectionRefused || !File.Exists(Path))
        {
            Remove();
            return null;
        }
    }

    public void Remove()
    {
        try
        {
            File.Delete(Path);
        }
        catch (IOException)
        {
            // On a read-only disk, the socket file stays for a later process to remove.
        }
    }

    private Socket CreateSocket(Action<Socket, UnixDomainSocketEndPoint> use)
    {
        var isTooLong = Encoding.UTF8.GetByteCount(Path) > MaxPathBytes;
        using var folder = isTooLong && Unix.Current.HasProcFileSystem ? LibC.OpenFolder(Folder) : null;
        var path = folder is null ? Path : $"/proc/self/fd/{folder.DangerousGetHandle()}/{FileName}";
        var address = new UnixDomainSocketEndPoint(path);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            use(socket, address);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
