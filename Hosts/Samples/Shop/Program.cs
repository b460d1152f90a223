using ActorUdp.Samples.Shop;
using ActorUdp.Samples.Shop.Tour;
using Microsoft.Extensions.Hosting;

// Without "node", the program runs a demonstration: it starts nodes as processes and places orders.
if (args is [TourNode.VerbName, ..])
    return await TourNode.RunAsync(args[1..]);
if (args is not ["node", ..])
    return await (args.Contains("--traces") ? TraceTour.RunAsync() : ShopTour.RunAsync());

var builder = Host.CreateApplicationBuilder(args[1..]);
builder.AddShopNode();
await builder.Build().RunAsync();
return 0;
