using System.Security.AccessControl;
using System.Security.Principal;

namespace Dcron.Runners.Platform;

/// <summary>The Windows equivalent of mode 600: access for this account, SYSTEM and the administrators. Inheritance is
/// disabled, because all users can read under Program Files and ProgramData.</summary>
[SupportedOSPlatform("windows")]
public static class PrivateAccess
{
    /// <summary>An existing directory is left unchanged.</summary>
    public static void CreateFolder(string path) =>
        new DirectoryInfo(path).Create(
            RestrictAccess(new DirectorySecurity(), InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit)
        );

    public static FileStream CreateFile(string path) =>
        new FileInfo(path).Create(
            FileMode.CreateNew,
            FileSystemRights.Modify,
            FileShare.None,
            bufferSize: 4096,
            FileOptions.None,
            RestrictAccess(new FileSecurity(), InheritanceFlags.None)
        );

    private static T RestrictAccess<T>(T rights, InheritanceFlags inheritance)
        where T : FileSystemSecurity
    {
        using var own = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] allowed =
        [
            own.User!,
            new(WellKnownSidType.LocalSystemSid, null),
            new(WellKnownSidType.BuiltinAdministratorsSid, null),
        ];
        rights.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (var who in allowed)
            rights.AddAccessRule(
                new(who, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow)
            );
        return rights;
    }
}
