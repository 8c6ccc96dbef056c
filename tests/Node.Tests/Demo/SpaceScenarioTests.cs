namespace Hhs.Node.Tests.Demo;

/// <summary>The scenarios that spaces are for, over sockets and disks, with a process killed between any two steps. They share processes and a space, and no member.</summary>
[Trait("Category", "Long")]
public sealed class SpaceScenarioTests : IAsyncLifetime
{
    private readonly DataFolder _data = new();
    private readonly int _seed = Random.Shared.Next(1_000_000);
    private readonly Random _random;
    private readonly OneSeatTwoBuyers _seat = new();
    private readonly StockNeverNegative _stock = new();
    private readonly RevokeDuringPurchase _revoke = new();
    private readonly IReadOnlyList<SpaceScenario> _scenarios;
    private DemoNode[] _people = [];
    private string _step = "";

    public SpaceScenarioTests()
    {
        _random = new(_seed);
        _scenarios = [_seat, _stock, new ConservedTransfers(), new RenameOfTheOldName(), _revoke];
    }

    [Fact(Timeout = Hang.Test)]
    public async Task All_nodes_agree_on_the_outcome_of_transactions_when_a_random_node_is_killed_between_steps()
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"seed {_seed}");
        string hhs = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "hhs.exe" : "hhs");
        var cancel = TestContext.Current.CancellationToken;
        _people = [.. Enum.GetNames<Person>().Select(name => new DemoNode(name, Path.Combine(_data.Path, name), DemoNode.Serve, cancel) { Launcher = [hhs] })];
        try
        {
            await RunAsync();
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"seed {_seed}, {_step}: {failure.Message}", failure);
        }
    }

    private async Task RunAsync()
    {
        _step = "founding";
        await FoundAsync();
        await KillOneAsync(areConnected: true);

        _step = "parting";
        await _people.DisconnectAsync(_people);
        for (int part = 0; part < 2; part++)
        {
            _step = $"writing apart, part {part}";
            await Task.WhenAll(Enum.GetValues<Person>().Select(who => WriteApartAsync(who, part)));
            if (part == 0) _revoke.Revoke = await Of(Person.Ann).WriteAsync($"permissions revoke shop {Of(Person.Cyd).KeyId} {RevokeDuringPurchase.Capability}");
            await KillOneAsync(areConnected: false);
        }

        _step = "meeting";
        await _people.ConnectAllAsync("shop");
        var met = await AgreeAsync(_people);
        foreach (var scenario in _scenarios) scenario.Met(met, AuthorOf);
        await KillOneAsync(areConnected: true);

        _step = "answering";
        await AnswerAsync(met);
        await KillOneAsync(areConnected: true);

        _step = "sealing";
        await Of(Person.Ann).WriteAsync("seal shop");
        var last = await AgreeAsync(_people);
        Assert.All(last.Entries, e => Assert.True(e.Final));
        await KillOneAsync(areConnected: true);
        Assert.Equal(0, (await last.PastTotalsAsync(Of(Person.Bob), "shop", "stock", _random)).Min());
    }

    private async Task FoundAsync()
    {
        await _people.EachAsync(person => person.StartAsync());
        var ann = Of(Person.Ann);
        var created = await ann.DoAsync($"create space shop --cap write --cap {RevokeDuringPurchase.Capability} --require transact=write --require op=write");
        foreach (string member in _scenarios.SelectMany(s => s.Members)) await ann.WriteAsync($"member shop {member}");
        foreach (var person in _people.Except([ann]))
        {
            await ann.WriteAsync($"permissions enroll shop {person.PublicKey}");
            await ann.WriteAsync($"permissions grant shop {person.KeyId} write");
        }
        await ann.WriteAsync($"permissions grant shop {Of(Person.Cyd).KeyId} {RevokeDuringPurchase.Capability}");
        await _people.ConnectAllAsync($"{created.Last.Text("id")} --name shop");
        await AgreeAsync(_people);
    }

    private async Task WriteApartAsync(Person who, int part)
    {
        foreach (string options in _scenarios.SelectMany(s => s.Apart(who, part))) await Of(who).WriteAsync($"tx shop {options}");
    }

    // The seat's loser gives up after a retry that is refused; more stock lets one lost sale be done; the revoked one cannot buy again.
    private async Task AnswerAsync(SpaceDump met)
    {
        var loser = _seat.Own(met).Single(e => e.Fate == "pending");
        Assert.Contains("does not hold", await RefusalOf(AuthorOf(loser), $"resolve shop {loser.Entry} retry"), StringComparison.Ordinal);
        await Of(AuthorOf(loser)).WriteAsync($"resolve shop {loser.Entry} dismiss");
        Assert.Contains(RevokeDuringPurchase.Capability, await RefusalOf(Person.Cyd, $"tx shop {RevokeDuringPurchase.Purchase}"), StringComparison.Ordinal);

        await Of(Person.Ann).WriteAsync("tx shop --do 'stock add 1'");
        await AgreeAsync(_people);
        var sold = _stock.Own(met).First(e => e.Fate == "void");
        string retry = await Of(AuthorOf(sold)).WriteAsync($"resolve shop {sold.Entry} retry");
        var answered = await AgreeAsync(_people);
        Assert.True(answered.Entries.Single(e => e.Entry == retry).IsLive);
        Assert.Equal(0, SpaceDump.TotalOf(answered.Shown, "stock"));
    }

    // What it acknowledged, and what it made of what it knows, is as before, and the others notice nothing.
    private async Task KillOneAsync(bool areConnected)
    {
        var victim = _people[_random.Next(_people.Length)];
        _step = $"{_step}; {victim.Name} killed after it";
        var before = await AccountsAsync();
        await victim.KillAsync();
        await victim.StartAsync();
        Assert.Equal(before, await AccountsAsync());
        if (!areConnected) return;
        await _people.ConnectAllAsync("shop");
        await AgreeAsync(_people);
    }

    private async Task<IReadOnlyList<string>> AccountsAsync()
    {
        var texts = new List<string>();
        foreach (var person in _people)
        {
            var account = await AgreeAsync([person]);
            Assert.Empty(person.Acknowledged.Except(account.Entries.Select(e => e.Entry)));
            texts.Add(account.Text);
        }
        return texts;
    }

    private async Task<SpaceDump> AgreeAsync(DemoNode[] nodes)
    {
        var account = await SpaceDump.AgreeAsync(nodes, "shop");
        foreach (var scenario in _scenarios) scenario.Always(account);
        return account;
    }

    private async Task<string> RefusalOf(Person who, string command) => (await Of(who).TryWriteAsync(command)).Refusal ?? "it was taken";

    private DemoNode Of(Person who) => _people[(int)who];

    private Person AuthorOf(SpaceEntry entry) => (Person)Array.FindIndex(_people, p => p.KeyId == entry.Author);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var person in _people) await person.DisposeAsync();
        _data.Dispose();
    }
}
