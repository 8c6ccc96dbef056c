using System.Diagnostics.Tracing;
using System.Reflection;
using System.Reflection.Emit;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Sqlite;

namespace Hhs.Bench;

/// <summary>Profile of what a new process compiles though it was compiled ahead, for the next <c>dotnet publish</c>.</summary>
/// <remarks>
/// A generic method over types of several libraries is compiled ahead only where a call names it; most are called through an interface. The profile names them:
/// an assembly that loads their tokens, as dotnet-pgo writes it. One that is out of date does no harm: what it lacks is compiled at the start, as without it.
/// To make <c>src/Replicas/Startup.mibc</c> anew, publish this program with <c>-p:StartupProfile=none</c>, and run <c>startup-profile</c> with the file's name.
/// </remarks>
internal sealed class StartupProfile : EventListener
{
    private readonly HashSet<nint> _compiled = [];

    public static async Task WriteAsync(string file)
    {
        using var profile = new StartupProfile();
        string folder = Directory.CreateTempSubdirectory("hhs-bench-startup-").FullName;
        try
        {
            await RunAsync(folder);
            await LoginWorkload.RunAsync(folder);
            await Task.Delay(EventsWithin);
            profile.Write(file);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    // What people do first: short commands, a set that is fetched, and changes on both sides.
    private static async Task RunAsync(string folder)
    {
        string commands = Path.Combine(folder, "commands"), served = Path.Combine(folder, "served");
        foreach (string[] command in (string[][])[["create", "set", "list"], ["add", "list", "milk"], ["show", "list"]])
            await Node.Program.ExecuteAsync([.. command, "--data", commands], default);
        Directory.CreateDirectory(served);
        var history = Histories.Set(Entries, 1);
        using (var journal = SqliteJournal.Open(Path.Combine(served, NodeActor.StoreName))) Histories.Store(history, journal);
        await using var server = await HhsNode.StartAsync(new() { DataDirectory = served, Listen = [new("ws://127.0.0.1:0")] });
        await using var client = await HhsNode.StartAsync(new() { DataDirectory = Path.Combine(folder, "copy"), Peers = [server.Address()] });
        var (set, copy) = (await server.OpenAsync<SetHandle>(history[0].Hash), await client.OpenAsync<SetHandle>(history[0].Hash));
        await UntilAsync(copy.Object, Entries + 1);
        await copy.AddAsync("written there");
        await UntilAsync(set.Object, Entries + 2);
        await set.AddAsync("written here");
        await UntilAsync(copy.Object, Entries + 3);
    }

    private static async Task UntilAsync(ObjectHandle o, int entries)
    {
        await foreach (object _ in o.ChangesAsync<object>(new ObjectMessages.Something(), Position.Empty))
            if ((await o.StatusAsync()).Entries >= entries) return;
    }

    protected override void OnEventSourceCreated(EventSource source)
    {
        if (source.Name == "Microsoft-Windows-DotNETRuntime") EnableEvents(source, EventLevel.Verbose, (EventKeywords)CompiledMethods);
    }

    protected override void OnEventWritten(EventWrittenEventArgs written)
    {
        if (written.EventName?.StartsWith("MethodLoadVerbose", StringComparison.Ordinal) != true || ((uint)written.Payload![5]! & IsDynamic) != 0) return;
        lock (_compiled) _compiled.Add((nint)(ulong)written.Payload[0]!);
    }

    private void Write(string file)
    {
        MethodBase[] methods;
        lock (_compiled) methods = [.. _compiled.Select(MethodOf).Where(method => method.IsGenericMethod || method.DeclaringType!.IsGenericType)];
        var profile = new PersistedAssemblyBuilder(new("Startup"), typeof(object).Assembly);
        var module = profile.DefineDynamicModule("Startup");
        var (groups, group) = (Global("AssemblyDictionary"), Global("Methods"));
        var named = methods.Select(Shared).OfType<MethodBase>().Where(method => !IsOurs(method));
        foreach (var method in named.OrderBy(method => $"{method.DeclaringType} {method}", StringComparer.Ordinal)) Load(group.GetILGenerator(), method);
        groups.GetILGenerator().Emit(OpCodes.Ldstr, "Hhs.Model");   // The assembly that the methods are compiled into.
        Load(groups.GetILGenerator(), group);
        foreach (var method in (MethodBuilder[])[groups, group]) method.GetILGenerator().Emit(OpCodes.Ret);
        module.CreateGlobalFunctions();
        profile.Save(file);

        MethodBuilder Global(string name) => module.DefineGlobalMethod(name, MethodAttributes.Public | MethodAttributes.Static, typeof(void), []);

        void Load(ILGenerator code, MethodBase method)
        {
            int token = method is ConstructorInfo constructor ? module.GetMethodMetadataToken(constructor) : module.GetMethodMetadataToken((MethodInfo)method);
            code.Emit(OpCodes.Ldtoken, token);
            code.Emit(OpCodes.Pop);
        }
    }

    // Reflection gives no method of a generic type without the type's handle, which no event tells.
    private static MethodBase MethodOf(nint id)
    {
        object handle = typeof(RuntimeMethodHandle).GetMethod("GetMethodInfo", Members)!.Invoke(RuntimeMethodHandle.FromIntPtr(id), null)!;
        var ofHandles = handle.GetType().GetInterface("IRuntimeMethodInfo")!;
        return (MethodBase)typeof(object).Assembly.GetType("System.RuntimeType")!.GetMethod("GetMethodBase", Members, [ofHandles])!.Invoke(null, [handle])!;
    }

    // With the compiler's name for the type that stands for all classes; null if that is not among those which the method takes.
    private static MethodBase? Shared(MethodBase method)
    {
        try
        {
            var same = Shared(method.DeclaringType!).GetMembers(Members).OfType<MethodBase>().First(m => m.MetadataToken == method.MetadataToken);
            return method.IsGenericMethod ? ((MethodInfo)same).MakeGenericMethod([.. method.GetGenericArguments().Select(Shared)]) : same;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static Type Shared(Type type) =>
        type.FullName == AnyClass ? AnyClassOfProfiles
        : type.IsSZArray ? Shared(type.GetElementType()!).MakeArrayType()
        : type.IsGenericType ? type.GetGenericTypeDefinition().MakeGenericType([.. type.GetGenericArguments().Select(Shared)])
        : type;

    private static bool IsOurs(MethodBase method) => OwnNamespaces.Any($"{method.DeclaringType} {method}".Contains);

    private const string AnyClass = "System.__Canon";
    private const int CompiledMethods = 0x10;
    private const int Entries = 10_000;
    private const uint IsDynamic = 1;
    private const BindingFlags Members = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;
    private static readonly string[] OwnNamespaces = [typeof(StartupProfile).Namespace!, typeof(CompanyApp.Item).Namespace!];
    private static readonly TimeSpan EventsWithin = TimeSpan.FromSeconds(2);   // they are told on a thread of the runtime's own
    private static readonly Type AnyClassOfProfiles = AssemblyBuilder.DefineDynamicAssembly(new("System.Private.Canon"), AssemblyBuilderAccess.Run)
        .DefineDynamicModule("Canon").DefineType(AnyClass, TypeAttributes.Public).CreateType();
}
