using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Types.Set;

// Somebody's console program with a node in it, which does nothing about signals and writes numbers in its own way. It says where the node
// listens and what it has, then waits in the way that is asked for.
var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
(culture.NumberFormat.NumberDecimalSeparator, culture.NumberFormat.NegativeSign) = (",", "\u2212");
CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = culture;
var node = await HhsNode.StartAsync(new HhsSettings { Listen = [new("ws://127.0.0.1:0")] });
var set = new SetHandle(await node.Objects.CreateAsync(SetPayloads.Create(new SetOptions { Seed = "shopping" }, forOriginals: true)));
await set.AddAsync("bread");
await set.AddAsync(-1.5);
Console.WriteLine($"{node.Address()} {set.Id}");
if (args is ["wait"]) new ManualResetEvent(false).WaitOne();
Console.ReadLine();
