using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Hhs.Actors.Node;
using static Hhs.Repository.Tests.Rule;

namespace Hhs.Repository.Tests;

/// <summary>An editor offers what the manual teaches, and the manual teaches what an editor offers. The rest is <c>[EditorBrowsable(Never)]</c>.</summary>
public sealed partial class VisibleNameTests
{
    [Fact]
    [OwnSamples]
    public void HhsNode_shows_at_most_36_member_names_in_IntelliSense()
    {
        string[] names = [.. VisibleNames(typeof(HhsNode))];
        Assert.Contains(nameof(HhsNode.Attachments), names);
        Assert.DoesNotContain(nameof(HhsNode.CreateSetAsync), names);
        Assert.True(names.Length <= 36, $"put what is seldom needed under a property: {string.Join(", ", names)}");
    }

    [Fact]
    [Refuses("README.md", "Call `CreateSetAsync`.")]
    [Refuses("samples/Todo/Program.cs", "node.Block(key);")]
    [Refuses("tests/Actors.Tests/Samples/PrivateSample.cs", "bob.CardAsync", Instead = "bob.Devices.CardAsync")]
    public void The_manual_and_its_samples_use_no_former_API_names()
    {
        var former = typeof(HhsNode).GetMembers().Where(IsHidden).Select(member => member.Name).Except(VisibleNames(typeof(HhsNode))).ToHashSet();
        var ofOthers = Types().SelectMany(VisibleNames).ToHashSet();
        NoneOf(ManualCode().SelectMany(file => FormerIn(file.Code).Select(use => $"{file.Path}: {use}")), "editors do not offer it: see HhsNode.Former.cs");

        // A name that another class has, too, counts only where it is said to a node.
        IEnumerable<string> FormerIn(string code)
        {
            var nodes = NodeVariable().Matches(code).Select(match => match.Groups["name"].Value).Append("node").ToHashSet();
            return Member().Matches(code)
                .Where(use => former.Contains(use.Groups["name"].Value))
                .Where(use => !ofOthers.Contains(use.Groups["name"].Value) || nodes.Contains(use.Groups["of"].Value))
                .Select(use => use.Value);
        }
    }

    [Fact]
    [Refuses("README.md", "`InitiatorHandshake`")]
    [Refuses("docs/platforms/dotnet.md", "`Gone`", Instead = "`ExactNumberConverter`")]
    public void IntelliSense_shows_exactly_the_public_types_that_the_manual_names_or_leads_to()
    {
        string code = string.Join('\n', ManualCode().Select(file => file.Code));
        var uses = Member().Matches(code).ToLookup(use => use.Groups["name"].Value);
        var types = Types().Where(type => !type.IsNested).ToHashSet();
        var needed = Reachable(types.Where(IsNamed), types);
        NoneOf(types.Where(type => IsHidden(type) == needed.Contains(type)).Select(type => $"{(IsHidden(type) ? "show" : "hide")} {type.FullName}"),
            "[EditorBrowsable(Never)] belongs on exactly those public types to which the manual does not lead");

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
            return [type.DeclaringType ?? type, type.BaseType ?? type, .. type.GetInterfaces(), .. VisibleMembers(type).SelectMany(TypesOf)];
        }
    }

    private static IEnumerable<Type> TypesOf(MemberInfo member) => member switch
    {
        ConstructorInfo made => made.GetParameters().Select(parameter => parameter.ParameterType),
        EventInfo told => [told.EventHandlerType!],
        FieldInfo field => [field.FieldType],
        MethodInfo method => [method.ReturnType, .. method.GetParameters().Select(parameter => parameter.ParameterType)],
        PropertyInfo property => [property.PropertyType],
        _ => [(Type)member],
    };

    private static IEnumerable<MemberInfo> VisibleMembers(Type type) => type.GetMembers(Declared).Where(member => !IsHidden(member) && member switch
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

    private static bool IsHidden(MemberInfo member) => member.GetCustomAttribute<EditorBrowsableAttribute>(inherit: false)?.State == EditorBrowsableState.Never;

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

    // The lookbehind takes what stands before the dot without using it up, so that each name of a chain is found.
    [GeneratedRegex(@"((?<=(?<of>\w*))\.)?\b(?<name>[A-Z]\w*)")]
    private static partial Regex Member();

    [GeneratedRegex(@"\bHhsNode (?<name>\w+)|(?<name>\w+) = await HhsNode\.")]
    private static partial Regex NodeVariable();

    [GeneratedRegex(@"`\d$|Attribute$")]
    private static partial Regex Suffix();
}
