using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Hhs.Replicas;

/// <summary>Files and folders that other users cannot access. On Windows, the system and administrators keep their access.</summary>
/// <remarks>The permissions are set at creation, because another user could open a file before it is restricted.</remarks>
internal static class OwnerAccess
{
    /// <summary>Opens a file with a mode that may create it. An existing file keeps its permissions.</summary>
    public static FileStream Open(string path, FileStreamOptions options)
    {
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = TempFiles.OwnerOnly;
        else if (options.Mode == FileMode.CreateNew || !File.Exists(path))
        {
            var security = Restricted(new FileSecurity());
            new FileInfo(path).Create(options.Mode, FileSystemRights.Modify, options.Share, bufferSize: 1, FileOptions.None, security).Dispose();
            options.Mode = FileMode.Open;
        }
        return new(path, options);
    }

    /// <summary>Creates a folder if it does not exist.</summary>
    public static void CreateFolder(string path)
    {
        if (!OperatingSystem.IsWindows()) Directory.CreateDirectory(path, TempFiles.OwnerOnly | UnixFileMode.UserExecute);
        else if (!Directory.Exists(path))
        {
            // The folders above it keep the usual permissions, because they may be meant for other data too.
            var folder = new DirectoryInfo(path);
            folder.Parent?.Create();
            folder.Create(Restricted(new DirectorySecurity()));
        }
    }

    /// <summary>Removes the access that other users have inherited to a file or folder. Returns false if that is not possible.</summary>
    /// <remarks>Permissions that somebody has given for this very file or folder stay.</remarks>
    [SupportedOSPlatform("windows")]
    public static bool TryRepair(FileSystemInfo entry)
    {
        try
        {
            if (entry is DirectoryInfo folder) Repair(folder.GetAccessControl(), folder.SetAccessControl);
            else if (entry is FileInfo file) Repair(file.GetAccessControl(), file.SetAccessControl);
            return true;
        }
        // The entry belongs to another user, or its file system has no permissions.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException or InvalidOperationException)
        {
            return false;
        }
    }

    [SupportedOSPlatform("windows")]
    private static void Repair<T>(T security, Action<T> save) where T : FileSystemSecurity
    {
        var inherited = security.GetAccessRules(includeExplicit: false, includeInherited: true, typeof(SecurityIdentifier)).Cast<FileSystemAccessRule>();
        if (inherited.Select(rule => rule.IdentityReference).Except(AccountsOf(security)).Any()) save(Restricted(security));
    }

    [SupportedOSPlatform("windows")]
    private static T Restricted<T>(T security) where T : FileSystemSecurity
    {
        var inheritance = security is DirectorySecurity ? InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit : InheritanceFlags.None;
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (var account in AccountsOf(security))
        {
            security.AddAccessRule(new(account, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        }
        return security;
    }

    // The owner is not the current user if an administrator runs a command on a service's folder.
    [SupportedOSPlatform("windows")]
    private static IdentityReference[] AccountsOf(FileSystemSecurity security)
    {
        using var current = WindowsIdentity.GetCurrent();
        return
        [
            current.User!,
            security.GetOwner(typeof(SecurityIdentifier)) ?? current.User!,
            new SecurityIdentifier(WellKnownSidType.LocalSystemSid, null),
            new SecurityIdentifier(WellKnownSidType.BuiltinAdministratorsSid, null),
        ];
    }
}
