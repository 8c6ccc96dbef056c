using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using SQLitePCL;

namespace Hhs.Actors.Tests.Journal;

/// <summary>Runs a test with its own copies of the store's assemblies and of SQLite, whose provider, counters and settings are global.</summary>
internal sealed class IsolatedSqlite : AssemblyLoadContext
{
    private readonly string _library;
    private string? _missing;

    private IsolatedSqlite(string library) => _library = library;

    /// <summary>The path of the native library that this process has loaded.</summary>
    public static string NativeLibrary
    {
        get
        {
            Platform.NeedsLinux("it inspects or copies the native library");
            Batteries_V2.Init();
            using var process = Process.GetCurrentProcess();
            return process.Modules.Cast<ProcessModule>().First(module => module.ModuleName == "libe_sqlite3.so").FileName;
        }
    }

    /// <param name="test">A static lambda. It gets the path for a store, in an empty folder.</param>
    /// <param name="missing">The name of a native library that cannot be loaded.</param>
    public static void Run(Action<string> test, string? missing = null)
    {
        using var scratch = new ScratchStore();
        string library = scratch.Beside("isolated.so");
        File.Copy(NativeLibrary, library);
        var context = new IsolatedSqlite(library);
        var tests = context.LoadFromAssemblyName(test.Method.Module.Assembly.GetName()).ManifestModule;
        RuntimeHelpers.RunModuleConstructor(tests.ModuleHandle);   // The tests' own initializer needs the C library.
        context._missing = missing;
        var lambda = tests.ResolveMethod(test.Method.MetadataToken)!;
        string store = Path.Join(Directory.CreateDirectory(scratch.Beside("data")).FullName, "store.db");
        lambda.Invoke(Activator.CreateInstance(lambda.DeclaringType!), BindingFlags.DoNotWrapExceptions, binder: null, [store], culture: null);
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        string name = assemblyName.Name!;
        bool isCopied = name.StartsWith("Hhs.", StringComparison.Ordinal) || name.StartsWith("SQLitePCLRaw.", StringComparison.Ordinal);
        return isCopied ? LoadFromAssemblyPath(Path.Join(AppContext.BaseDirectory, $"{name}.dll")) : null;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName)
    {
        if (unmanagedDllName == _missing) throw new DllNotFoundException($"Unable to load shared library '{unmanagedDllName}'");
        return unmanagedDllName == "e_sqlite3" ? LoadUnmanagedDllFromPath(_library) : 0;
    }
}
