using System.CommandLine;
using System.Text.RegularExpressions;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Node.Tests.Creating;

/// <summary>Gives each option of each subcommand of <c>hhs create</c>, and of <c>hhs member</c>, and reads the log of the result.</summary>
internal sealed class ToolAttempts(DataFolder data)
{
    private int _names;

    public static async Task<IEnumerable<Attempt>> ListAsync(DataFolder data)
    {
        var attempts = new ToolAttempts(data);
        await attempts.RunAsync("create", "caps", "team", "--cap", "write");
        await attempts.RunAsync("create", "space", "shop", "--cap", "write");
        // Other tests of this process add a custom type to the tool.
        var custom = TypeNames.Types.Descriptions.Except(TypeRegistry.BuiltIn.Descriptions).Select(type => type.ShortName);
        var commands = CreateCommand.Make().Subcommands.ExceptBy(custom, command => command.Name);
        return [.. commands.SelectMany(attempts.OfCreate), .. attempts.OfMember(), .. attempts.OfContradictions()];
    }

    private IEnumerable<Attempt> OfCreate(Command command)
    {
        string type = command.Name;
        foreach (string option in command.Options.Select(option => option.Name))
        {
            // This option only permits a copy of a damaged object. DamageTests has its effect.
            if (option == "--accept-loss") continue;

            // This hidden option carries the text of --rules to a running node.
            if (option == "--rules-content") continue;
            var (arguments, effect) = SampleOf(option, type);
            yield return new($"create {type} {arguments}", () => CreateAsync(type, arguments), [effect]);
        }
    }

    private IEnumerable<Attempt> OfMember()
    {
        foreach (string option in MemberCommand.Make().Options.Select(option => option.Name))
        {
            if (option == "--create")
            {
                yield return Member($"--create {CounterJson}", [Attempt.Seeded], isRefused: false);
                yield return Member($"--create {CounterJson} --initial 4711", [Attempt.Seeded, "are ignored"], isRefused: false);
                continue;
            }
            foreach (var type in TypeRegistry.BuiltIn.Nestable)
            {
                var (arguments, effect) = SampleOf(option, type.ShortName);
                bool isSupported = option switch
                {
                    "--initial" => type.Begins is "N" or "VALUE",
                    "--element" => type.Begins is "VALUE..." or "TEXT...",
                    "--value" => type.Begins is "FIELD=VALUE...",
                    "--json-value" => type.Begins is "VALUE" or "VALUE..." or "FIELD=VALUE...",
                    _ => true,
                };
                yield return Member($"{type.ShortName} {arguments}", isSupported ? [effect] : ["does not apply"], !isSupported);
            }
        }

        Attempt Member(string arguments, string[] effects, bool isRefused) => new($"member {arguments}", async () =>
        {
            string warnings = await WarningsOfAsync(["member", "shop", $"object{++_names}", .. arguments.Split(' ')]);
            return warnings + (await RunAsync("log", "shop", "--json")).TrimEnd().Split('\n')[^1];
        }, effects, isRefused);
    }

    private IEnumerable<Attempt> OfContradictions()
    {
        (string Type, string Arguments, string Says)[] cases =
        [
            ("text", "--private --caps team --require all=write", "exclude each other"),
            ("text", "--private --seed fixed", "exclude each other"),
            ("text", $"--owner {CoOwner.Write()}", "needs --private"),
            ("set", "--private --for-originals", "cannot be private"),
            ("caps", "--cap admin --cap write --cap write=admin", "twice"),
            ("space", "--cap write --cap write", "twice"),
            ("record", "--field title=string --field title=number", "twice"),
            ("record", "--value title=a --value title=b", "twice"),
            ("record", "--field visits=counter --required visits", "--required 'visits' does not apply"),
            ("record", "--from SOURCE --field other=string", "--field does not apply"),
            ("record", "--from SOURCE --value title=other", "--value does not apply"),
        ];
        return cases.Select(each => new Attempt($"create {each.Type} {each.Arguments}", () => CreateAsync(each.Type, each.Arguments), [each.Says], true));
    }

    private static (string Arguments, string Effect) SampleOf(string option, string type) => option switch
    {
        "--accept-redundant-delete" => (option, "\"acceptRedundantDelete\":true"),
        "--barrier-add" => (option, "\"supportBarrierAdd\":true"),
        "--barrier-delete" => (option, "\"supportBarrierDelete\":true"),
        "--cap" or "--capability" => ($"{option} write", Attempt.DefinesWrite),
        "--caps" => (Governed, "\"capabilityRef\""),
        "--element" or "--initial" => ($"{option} 4711", "\"4711\""),
        "--field" => ("--field title=string", "\"title\":{\"type\":\"string\"}"),
        "--for-originals" => (option, Attempt.ForOriginals),
        "--from" => ("--from SOURCE", "\"4711\""),
        "--json-value" when type == "growset" => ("--json-value --element [4711]", "[[4711]]"),
        "--json-value" when type == "register" => ("--json-value --initial [4711]", ":[4711]"),
        "--json-value" => ("--json-value --value title=[4711]", ":[4711]"),
        "--nested" => (option, "\"contentType\""),
        "--open" => ("--field title=string --open", "\"open\":true"),
        "--original" => ($"{option} {Attempt.Release}", Attempt.Release),
        "--owner" => ($"--private --owner {CoOwner.Write()}", $"{CoOwner.Owner}"),
        "--private" => (option, Attempt.Encrypted),
        "--ref-advance" => ($"{Governed} --ref-advance write", "\"refAdvance\":[\"write\"]"),
        "--require" => (Governed, Attempt.NeedsWrite),
        "--required" => ("--field title=string --required title --value title=a", "\"required\":true"),
        "--requires" => (type == "space" ? "--cap write --requires all=write" : "--requires all=write", Attempt.NeedsWrite),
        "--rules" => ("--rules RULES", "\"log\":\"roster\""),
        "--seal-authority" => ("--seal-authority none", "\"sealAuthority\":\"none\""),
        "--sealer" => ($"--rules RULES --sealer {Sealer}", Sealer.Short),
        "--seed" => ($"--seed fixed-{type}", Attempt.Seeded),
        "--value" => ("--value title=4711", "\"4711\""),
        _ => throw new InvalidOperationException($"the option '{option}' has no sample: add one here"),
    };

    private async Task<string> CreateAsync(string type, string arguments)
    {
        string name = $"object{++_names}";
        if (arguments.Contains("SOURCE", StringComparison.Ordinal)) arguments = arguments.Replace("SOURCE", await SourceAsync(type), StringComparison.Ordinal);
        string warnings = await WarningsOfAsync(["create", type, name, .. arguments.Split(' ').Select(word => word == "RULES" ? RulesFile() : word)]);
        // The JSON of the tool may escape characters that the samples do not.
        string log = warnings + Regex.Unescape(await RunAsync("log", name, "--json"));
        return arguments.StartsWith("--original", StringComparison.Ordinal) ? log + await RunAsync("show", name, "--json") : log;
    }

    private string RulesFile()
    {
        string path = Path.Combine(data.Path, "rules.json");
        File.WriteAllText(path, """{"maps":{}}""");
        return path;
    }

    // Creates an object that contains the text 4711.
    private async Task<string> SourceAsync(string type)
    {
        string name = $"source{++_names}";
        await RunAsync(["create", type, name, .. type == "record" ? ["--field", "title=string"] : (string[])[]]);
        await RunAsync(type switch
        {
            "map" => ["set", name, "key", "title", "4711"],
            "record" => ["set", name, "title", "4711"],
            "register" => ["set", name, "4711"],
            "list" or "text" => ["insert", name, "0", "4711"],
            "counter" => ["inc", name, "4711"],
            _ => ["add", name, "4711"],
        });
        return name;
    }

    private async Task<string> RunAsync(params string[] arguments)
    {
        var outcome = await data.HhsAsync(arguments);
        return outcome.Code == 0 ? outcome.Output : throw new ArgumentException(outcome.Errors);
    }

    private async Task<string> WarningsOfAsync(string[] arguments)
    {
        var outcome = await data.HhsAsync(arguments);
        return outcome.Code == 0 ? outcome.Errors : throw new ArgumentException(outcome.Errors);
    }

    private static readonly OwnerCard CoOwner = OwnerCard.Of(new DeviceUser(new MemoryJournal(), SecretKey.Generate(SystemRandom.Instance)));

    private static readonly KeyId Sealer = SecretKey.Generate(SystemRandom.Instance).KeyId;

    private const string Governed = "--caps team --require all=write";
    private const string CounterJson = """{"action":"create","type":"hhs-actors/counter_v1","seed":"fixed"}""";
}
