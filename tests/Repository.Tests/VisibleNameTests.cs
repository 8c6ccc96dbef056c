using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Hhs.Actors.Node;
using static Hhs.Repository.Tests.Rule;

namespace Hhs.Repository.Tests;

/// <summary>A type is public only if the manual leads to it.</summary>
public sealed partial class VisibleNameTests
{
    [Fact]
    [OwnSamples]
    public void HhsNode_shows_at_most_36_member_names_in_IntelliSense()
    {
        string[] names = [.. VisibleNames(typeof(HhsNode))];
        Assert.Contains(nameof(HhsNode.Attachments), names);
        Assert.True(names.Length <= 36, $"put what is seldom needed under a property: {string.Join(", ", names)}");
    }

    [Fact]
    [Refuses("docs/reference/api.md", "`Gone`", Instead = "`FramesSent`")]
    public void The_manual_names_or_leads_to_every_public_type()
    {
        string code = string.Join('\n', ManualCode().Select(file => file.Code));
        var uses = Member().Matches(code).ToLookup(use => use.Groups["name"].Value);
        var types = Types().Where(type => !type.IsNested).ToHashSet();
        var needed = Reachable(types.Where(IsNamed), types);
        NoneOf(types.Except(needed).Select(type => type.FullName!), "make it internal, or show it in the manual");

        // No signature shows an exception, and nobody writes the name of a class of extension methods.
        bool IsNamed(Type type) => type.IsSubclassOf(typeof(Exception))
            || uses[Suffix().Replace(type.Name, "")].Any(use => !use.Value.Contains('.', StringComparison.Ordinal))
            || type.GetMethods().Any(method => method.IsDefined(typeof(ExtensionAttribute)) && uses.Contains(method.Name));
    }

    private static HashSet<Type> Reachable(IEnumerable<Type> named, HashSet<Type> ours)
    {
        var (seen, open) = (new HashSet<Type>(), new Stack<Type>(named));
        while (open.TryPop(out var type))
        {
            if (type.IsGenericParameter || !seen.Add(type)) continue;
            foreach (var next in LeadsTo(type)) open.Push(next);
        }
        return seen;

        IEnumerable<Type> LeadsTo(Type type)
        {
            if (type.GetElementType() is { } element) return [element];
            if (type.IsConstructedGenericType) return [type.GetGenericTypeDefinition(), .. type.GenericTypeArguments];
            if (!ours.Contains(type) && !(type.IsNestedPublic && ours.Any(one => one.Assembly == type.Assembly))) return [];
            var converters = VisibleMembers(type).Append(type).SelectMany(ConvertersOf);
            return [type.DeclaringType ?? type, type.BaseType ?? type, .. type.GetInterfaces(), .. VisibleMembers(type).SelectMany(TypesOf), .. converters];
        }
    }

    // An app's source-generated JSON code creates these.
    private static IEnumerable<Type> ConvertersOf(MemberInfo member) =>
        member.GetCustomAttributes<JsonConverterAttribute>().Select(attribute => attribute.ConverterType).OfType<Type>();

    private static IEnumerable<Type> TypesOf(MemberInfo member) => member switch
    {
        ConstructorInfo made => made.GetParameters().Select(parameter => parameter.ParameterType),
        EventInfo told => [told.EventHandlerType!],
        FieldInfo field => [field.FieldType],
        MethodInfo method => [method.ReturnType, .. method.GetParameters().Select(parameter => parameter.ParameterType)],
        PropertyInfo property => [property.PropertyType],
        _ => [(Type)member],
    };

    private static IEnumerable<MemberInfo> VisibleMembers(Type type) => type.GetMembers(Declared).Where(member => member switch
    {
        EventInfo told => IsOffered(told.AddMethod!),
        FieldInfo field => field.IsPublic || field.IsFamily,
        MethodInfo { IsSpecialName: true } => false,
        MethodBase method => IsOffered(method),
        PropertyInfo property => property.GetAccessors(true).Any(IsOffered),
        _ => ((Type)member).IsNestedPublic,
    });

    private static IEnumerable<string> VisibleNames(Type type) => VisibleMembers(type).Select(member => member.Name).Distinct();

    private static bool IsOffered(MethodBase method) => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly;

    private static IEnumerable<Type> Types() => PublicApiTests.Packages().SelectMany(library => Assembly.Load(library).GetExportedTypes());

    // The C# of the users' pages, of the sample programs, and of the samples among the tests that a page names. Comments and strings are left out.
    private static IReadOnlyList<(string Path, string Code)> ManualCode()
    {
        var pages = Repository.Files.Where(file => UsersPage().IsMatch(file)).Some().ToDictionary(page => page, Repository.Read);
        var tested = Repository.TestSources.Where(file => file.Contains("/Samples/", StringComparison.Ordinal))
            .Where(file => pages.Values.Any(text => text.Contains(file, StringComparison.Ordinal)));
        var quoted = pages.Select(page => (page.Key, string.Join('\n', Quoted().Matches(page.Value).Select(match => match.Groups["code"].Value))));
        var whole = Repository.Sources("samples").Concat(tested).Select(file => (file, Repository.Read(file)));
        return [.. quoted.Concat(whole).Select(file => (file.Item1, CommentOrString().Replace(file.Item2, "")))];
    }

    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    [GeneratedRegex(@"^((src|extensions)/\w+/)?README\.md$|^docs/(?!protocol/|(architecture|internals/(decisions|folders|names|testing)|reference/glossary)\.md).*\.md$")]
    private static partial Regex UsersPage();

    [GeneratedRegex(@"^```csharp\n(?<code>(?s:.*?))^```|^```(?s:.*?)^```|`(?<code>[^`\n]+)`", RegexOptions.Multiline)]
    private static partial Regex Quoted();

    [GeneratedRegex(@"""(?:\\.|[^""\\\n])*""|//.*")]
    private static partial Regex CommentOrString();

    [GeneratedRegex(@"\.?\b(?<name>[A-Z]\w*)")]
    private static partial Regex Member();

    [GeneratedRegex(@"`\d$|Attribute$")]
    private static partial Regex Suffix();
}
