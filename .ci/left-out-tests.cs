// For .ci/released-tests: left-out-tests TESTS.dll ORIGINAL_LIBRARIES <names of test methods
// Prints each test that can reach an internal member which today's libraries lack, and that member. Such a test could only fail or hang.
// A missing public member leaves no test out. It is reported, and the exit code is 1.
// The tests are loaded twice: with the original libraries to follow their calls, and with today's to see whether each token still resolves.
#:sdk Microsoft.NET.Sdk.Web
#:property PublishAot=false

using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;

const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.FlattenHierarchy;
string testsFile = args[0];
string originalFolder = args[1];
string todayFolder = Path.GetDirectoryName(testsFile)!;
var original = LoadTests(originalFolder, todayFolder);
var today = LoadTests(todayFolder);
var opCodes = typeof(OpCodes).GetFields().Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);
var droppedInterfaces = DroppedInterfaces().ToHashSet();
var missingPublic = new SortedSet<string>();

while (Console.ReadLine() is { } test)
{
    var missing = Reachable(StartsOf(test)).SelectMany(MissingIn).ToLookup(IsInternal, member => $"{member.DeclaringType} {member}");
    missingPublic.UnionWith(missing[false]);
    if (missing[true].Any()) Console.WriteLine($"{test} {missing[true].First()}");
}
foreach (string member in missingPublic) Console.Error.WriteLine($"missing public member: {member}");
return missingPublic.Count == 0 ? 0 : 1;

Module LoadTests(params string[] folders)
{
    var context = new AssemblyLoadContext(folders[0]);
    context.Resolving += (_, name) =>
        folders.Select(folder => Path.Combine(folder, $"{name.Name}.dll")).Where(File.Exists).Select(context.LoadFromAssemblyPath).FirstOrDefault();
    return context.LoadFromAssemblyPath(testsFile).ManifestModule;
}

// A cast to an interface leaves no token. So an interface counts as missing if a public class no longer implements it.
IEnumerable<string> DroppedInterfaces()
{
    var libraries = original.Assembly.GetReferencedAssemblies().Where(name => File.Exists(Path.Combine(originalFolder, $"{name.Name}.dll")));
    foreach (var name in libraries)
    {
        foreach (var type in Load(original, name).ExportedTypes)
        {
            var now = Load(today, name).GetType(type.FullName!) ?? type;
            foreach (string dropped in InterfacesOf(type).Except(InterfacesOf(now))) yield return dropped;
        }
    }

    static Assembly Load(Module tests, AssemblyName name) => AssemblyLoadContext.GetLoadContext(tests.Assembly)!.LoadFromAssemblyName(name);
    static IEnumerable<string> InterfacesOf(Type type) => type.GetInterfaces().Select(implemented => implemented.ToString());
}

// xUnit calls the test, the constructors of its class and its fixtures, and the sources of its data.
IEnumerable<MethodBase> StartsOf(string test)
{
    int dot = test.LastIndexOf('.');
    var type = original.GetType(test[..dot])!;
    var methods = type.GetMember(test[(dot + 1)..], All).OfType<MethodBase>().ToArray();
    var fixtures = type.GetConstructors().SelectMany(constructor => constructor.GetParameters()).Select(parameter => parameter.ParameterType);
    var sources = methods.SelectMany(method => method.CustomAttributes)
        .Where(attribute => attribute.AttributeType.Name == "MemberDataAttribute")
        .Select(attribute => (string)attribute.ConstructorArguments[0].Value!)
        .SelectMany(name => type.GetMethods(All).Where(method => method.Name == name || method.Name == $"get_{name}"));
    return [.. methods, .. sources, .. fixtures.Append(type).SelectMany(created => created.GetConstructors())];
}

IEnumerable<MethodBase> Reachable(IEnumerable<MethodBase> starts)
{
    var pending = new Queue<MethodBase>(starts);
    var seen = new HashSet<int>();
    while (pending.TryDequeue(out var called))
    {
        if (called.Module != original || !seen.Add(called.MetadataToken)) continue;
        if (called.DeclaringType!.IsArray) continue;
        var method = original.ResolveMethod(called.MetadataToken)!;   // without type arguments
        yield return method;
        foreach (var next in CalledBy(method)) pending.Enqueue(next);
    }
}

IEnumerable<MethodBase> CalledBy(MethodBase method)
{
    var used = TokensIn(method).Select(token => Resolve(method, token)).ToArray();
    List<MethodBase> called = [.. used.OfType<MethodBase>()];
    called.AddRange(used.OfType<FieldInfo>().Select(field => field.DeclaringType!.TypeInitializer).OfType<MethodBase>());
    if (method.GetCustomAttribute<StateMachineAttribute>() is { } machine) called.AddRange(machine.StateMachineType.GetMethods(All));
    // Any code that gets an instance can call its virtual methods.
    if (method.IsConstructor) called.AddRange(method.DeclaringType!.GetMethods(All).Where(other => other.IsVirtual));
    return called;
}

IEnumerable<MemberInfo> MissingIn(MethodBase method)
{
    if (TryLoad(() => today.ResolveMethod(method.MetadataToken)) is not MethodBase loaded) return [method];
    return TokensIn(method).Where(token => !IsUsable(TryLoad(() => Resolve(loaded, token)))).Select(token => Resolve(method, token));
}

bool IsUsable(MemberInfo? member) => member switch
{
    null => false,
    MethodBase { IsPrivate: true } or FieldInfo { IsPrivate: true } => member.Module == today,
    ConstructorInfo created when created.Module != today => !created.GetParameters().Any(given => droppedInterfaces.Contains($"{given.ParameterType}")),
    _ => !droppedInterfaces.Contains($"{member.DeclaringType}"),
};

bool IsInternal(MemberInfo? member) => member switch
{
    null or Type { IsGenericParameter: true } => false,
    Type { HasElementType: true } type => IsInternal(type.GetElementType()),
    Type { IsConstructedGenericType: true } type => type.GenericTypeArguments.Append(type.GetGenericTypeDefinition()).Any(IsInternal),
    Type type when type.Module == original => PartsOf(type).Where(part => part.Module != original).Any(IsInternal) || IsInternal(type.BaseType),
    Type type => !type.IsVisible,
    MethodBase { IsAssembly: true } or FieldInfo { IsAssembly: true } when member.Module != original => true,
    MethodInfo method => method.GetGenericArguments().Append(method.DeclaringType).Any(IsInternal),
    _ => IsInternal(member.DeclaringType),
};

// A type of the tests fails to load with one of its interfaces, or with a struct that it contains.
static IEnumerable<Type> PartsOf(Type type)
{
    var structs = type.GetFields(All).Select(field => field.FieldType).Where(field => field.IsValueType);
    return type.GetInterfaces().Concat(structs).Where(part => !part.GenericTypeArguments.Contains(type));
}

static MemberInfo Resolve(MethodBase user, int token) =>
    user.Module.ResolveMember(token, user.DeclaringType!.GetGenericArguments(), user.IsGenericMethod ? user.GetGenericArguments() : null)!;

static MemberInfo? TryLoad(Func<MemberInfo?> load)
{
    try
    {
        return load();
    }
    catch (Exception error) when (error is TypeLoadException or MissingMemberException or ArgumentException)
    {
        return null;
    }
}

IEnumerable<int> TokensIn(MethodBase method)
{
    byte[] code = method.GetMethodBody()?.GetILAsByteArray() ?? [];
    for (int at = 0; at < code.Length;)
    {
        var opCode = opCodes[code[at] == 0xFE ? (short)(0xFE00 | code[at + 1]) : code[at]];
        at += opCode.Size;
        if (opCode.OperandType is OperandType.InlineField or OperandType.InlineMethod or OperandType.InlineTok or OperandType.InlineType)
            yield return BitConverter.ToInt32(code, at);
        at += opCode.OperandType switch
        {
            OperandType.InlineNone => 0,
            OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
            OperandType.InlineVar => 2,
            OperandType.InlineI8 or OperandType.InlineR => 8,
            OperandType.InlineSwitch => 4 + 4 * BitConverter.ToInt32(code, at),
            _ => 4,
        };
    }
}
