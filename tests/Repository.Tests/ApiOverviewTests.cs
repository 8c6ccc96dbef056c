using System.Text.RegularExpressions;
using Hhs.Model;
using static Hhs.Repository.Tests.Rule;

namespace Hhs.Repository.Tests;

/// <summary>docs/reference/api.md names each call of JavaScript and each error code, and hhs.d.ts explains each call.</summary>
public sealed partial class ApiOverviewTests
{
    [Fact]
    [Refuses(Types, "  frobnicate(): void;\n")]
    [Refuses(Page, "`gone`", Instead = "`onChange`")]
    public void The_API_overview_lists_every_JavaScript_method() =>
        NoneOf(Methods().Select(method => method.Groups["name"].Value).Except(Named()), $"name it in {Page}");

    [Fact]
    [Refuses(Types, "\n  add(): void;\n")]
    public void Every_JavaScript_method_has_a_doc_comment() =>
        NoneOf(Methods().Where(method => !method.Groups["comment"].Success).Select(method => method.Groups["name"].Value), "say what it does");

    [Fact]
    [Refuses("src/Tab/wwwroot/hhs.js", "throw new HhsError('Frobnicated', why);")]
    [Refuses(Page, "`Gone`", Instead = "`OverLimit`")]
    public void The_API_overview_names_each_error_code()
    {
        var ofPages = Repository.Files.Where(file => file.StartsWith("src/Tab/wwwroot/", StringComparison.Ordinal) && Path.GetExtension(file) == ".js")
            .SelectMany(file => Thrown().Matches(Repository.Read(file))).Select(thrown => thrown.Groups["code"].Value).Some();
        NoneOf(ofPages.Concat(Enum.GetNames<RejectCode>()).Except(Named()), $"say in {Page} what to do about it");
    }

    [Fact]
    [Refuses(Page, "`node.FrobnicateAsync`")]
    public void Every_CSharp_method_in_the_API_overview_is_public()
    {
        string approved = string.Concat(Repository.Files.Where(file => file.Contains("/Approved/", StringComparison.Ordinal)).Select(Repository.Read));
        var calls = Named().Where(name => name.EndsWith("Async", StringComparison.Ordinal)).Some();
        NoneOf(calls.Where(call => !Regex.IsMatch(approved, $" {call}[(<]")), "no such method");
    }

    private static IReadOnlyList<Match> Methods() => Method().Matches(Repository.Read(Types)).Some();

    private static IEnumerable<string> Named() => Quoted().Matches(Repository.Read(Page)).Select(quoted => quoted.Groups["name"].Value);

    private const string Page = "docs/reference/api.md";
    private const string Types = "src/Tab/wwwroot/hhs.d.ts";

    // A function, a method, or a property that holds a function.
    [GeneratedRegex(@"(?<comment>\*/\r?\n)?^(export function (?<name>\w+)|  (?<name>\w+)[<(]|  readonly (?<name>\w+): [<(])", RegexOptions.Multiline)]
    private static partial Regex Method();

    [GeneratedRegex(@"`(\w+\.)*(?<name>\w+)(<T>)?`")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"HhsError\('(?<code>\w+)'")]
    private static partial Regex Thrown();
}
