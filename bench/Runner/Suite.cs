namespace Hhs.Bench.Runner;

/// <summary>Scenarios that one command runs in a row, each with its sizes and a timeout.</summary>
internal sealed record Suite(string Name, string Summary, Suite.Step[] Steps)
{
    private static readonly Step[] CompanySteps =
    [
        new("rush 100 22 0 --no-tenth"),
        new("rush 1000 3 0", TimeoutMinutes: 5),
        new("rush 1000 22 30 --alone --no-tenth", TimeoutMinutes: 15),
        new("writes 50 100 10 --no-tenth", TimeoutMinutes: 5),
        new("warm 50 50 10 --pin", TimeoutMinutes: 10),
        new("warm 1000 0 10 --pin --only=change", TimeoutMinutes: 10),
        new("backlog", TimeoutMinutes: 5),
        new("many 10000", TimeoutMinutes: 5),
        new("efcore", TimeoutMinutes: 15),
    ];

    private static readonly Step[] CompanyDeviceSteps =
    [
        new("first-sync 20000 3 --no-tenth", TimeoutMinutes: 10),
        new("catalogue 100000 3 --no-tenth", TimeoutMinutes: 10),
        new("page-login", TimeoutMinutes: 5),
    ];

    public static readonly Suite[] All =
    [
        new("company", "The figures of a company's server on SQLite.", CompanySteps),
        new("company-devices", "The figures of a company's apps and pages.", CompanyDeviceSteps),
        new("figures", "The figures of docs/performance.md and bench/README.md, or those of some scenarios.",
        [
            new("group-aims", TimeoutMinutes: 20),
            new("group-contents", TimeoutMinutes: 30),
            new("group-relay", TimeoutMinutes: 10),
            new("group-newcomer", TimeoutMinutes: 20),
            new("return-visit", TimeoutMinutes: 20),
            new("long-forum", TimeoutMinutes: 20),
            new("group-years", TimeoutMinutes: 20),
            .. CompanySteps.Where(step => step.Words[0] is "rush" or "warm" or "efcore"),
            .. CompanyDeviceSteps.Where(step => step.Words[0] is "first-sync" or "catalogue"),
            new("rush 100 22 0 --postgres --alone --no-tenth"),
            new("writes 50 100 10 --postgres --alone --no-tenth"),
            new("rush 100 22 0 --cluster --alone --no-tenth", TimeoutMinutes: 5),
            new("writes 50 40 5 --cluster --alone --no-tenth", TimeoutMinutes: 5),
            new("device", TimeoutMinutes: 5),
            new("tab 10000 20"),
            new("tab-writes"),
            new("collections 200 1"),
            new("peers stored load"),
            new("peers sync"),
            new("peers cold-live cold-add"),
            new("peers type"),
            new("signed 30000"),
            new("live"),
            new("cluster"),
        ]),
        // These timeouts only end a hang, because a machine in CI can be very slow.
        new("smoke", "A few scenarios in tiny sizes. CI runs it to check that they work.",
        [
            new("rush 2 3 0 --alone", TimeoutMinutes: 10),
            new("writes 2 2 2 --alone", TimeoutMinutes: 10),
            new("warm 6 2 1 --alone --every=0", TimeoutMinutes: 10),
            new("backlog 10 --no-tenth", TimeoutMinutes: 10),
            new("many 5 1", TimeoutMinutes: 10),
            new("efcore 2 20 0", TimeoutMinutes: 10),
            new("first-sync 20 1 --app --no-tenth", TimeoutMinutes: 10),
            new("group-aims 10 2 2 2 1 final relay write --tiered", TimeoutMinutes: 10),
            new("group-contents 100 100 2 2 1 app --tiered", TimeoutMinutes: 10),
            new("group-relay 2 2 2 1 --alone", TimeoutMinutes: 10),
            new("group-newcomer 20 2 5 1 app", TimeoutMinutes: 10),
            new("return-visit 12 1 --alone", TimeoutMinutes: 10),
            new("long-forum 30 11 1", TimeoutMinutes: 10),
            new("group-years 4 5 100 10", TimeoutMinutes: 10),
            new("tab 10 1", TimeoutMinutes: 10),
            new("soak 1000 100 1000", TimeoutMinutes: 10),
        ]),
    ];

    internal sealed record Step(string Command, int TimeoutMinutes = 3)
    {
        public string[] Words => Command.Split(' ');
    }
}
