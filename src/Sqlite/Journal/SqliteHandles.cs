using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Hhs.Sqlite;

/// <summary>Keeps SQLitePCLRaw's handles from closing themselves, which they would do through the global provider: see <see cref="SqliteLibrary"/>.</summary>
internal static class SqliteHandles
{
    /// <summary>Wraps a native pointer for calls of a provider. Release the result with <see cref="Detach"/>, and never dispose of it.</summary>
    [SuppressMessage("Usage", "CA1816", Justification = "The finalizer would call the global provider.")]
    internal static T Wrap<[DynamicallyAccessedMembers(Constructors)] T>(nint pointer) where T : SafeHandle
    {
        var handle = (T)Activator.CreateInstance(typeof(T), nonPublic: true)!;
        GC.SuppressFinalize(handle);
        Marshal.InitHandle(handle, pointer);
        return handle;
    }

    /// <summary>Marks a handle as closed, and returns the pointer for the caller to free. A second call returns zero, which SQLite ignores.</summary>
    internal static nint Detach(SafeHandle handle)
    {
        nint pointer = handle.IsClosed ? 0 : handle.DangerousGetHandle();
        handle.SetHandleAsInvalid();
        return pointer;
    }

    private const DynamicallyAccessedMemberTypes Constructors =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.NonPublicConstructors;
}
