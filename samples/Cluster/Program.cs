using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Hosting.Configuration;
using Akka.Remote.Hosting;

// A restaurant's tables are sharded entities of the app. Their dishes are in Hhs, so they outlive a node.
var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
var config = builder.Configuration;
if (config["ClusterPort"] is null) return await Launcher.RunAsync(config);

builder.Services.AddHhs(config).AddMaps<Dish>("tables");
builder.Services.AddHealthChecks().AddHhs();
builder.Services.AddAkka("restaurant", akka => akka
    .AddHocon(config.GetSection("Akka").ToHocon(), HoconAddMode.Prepend)
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithRemoting("127.0.0.1", config.GetValue<int>("ClusterPort"))
    .WithClustering(new() { Roles = ["tables", "hhs"], SeedNodes = config["Seeds"]!.Split(',') })
    .WithShardRegion<TableActor>(
        "tables",
        (_, _, services) => table => services.Props<TableActor>(table),
        HashCodeMessageExtractor.Create(30, message => (message as ITableMessage)?.Table),
        new ShardOptions { Role = "tables", StateStoreMode = StateStoreMode.DData })
    .WithHhsCluster(config, role: "hhs"));

var app = builder.Build();
var timeout = TimeSpan.FromSeconds(10);
app.MapHealthChecks("/ready");
app.MapPut("/tables/{table}/{key}", (string table, string key, Dish dish, IRequiredActor<TableActor> tables) =>
    tables.ActorRef.Ask<string>(new Order(table, key, dish), timeout));
app.MapGet("/tables/{table}", (string table, IRequiredActor<TableActor> tables) => tables.ActorRef.Ask<Bill>(new GetBill(table), timeout));
await app.RunAsync();
return 0;
